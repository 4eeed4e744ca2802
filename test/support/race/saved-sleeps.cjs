/** Sleep functions that a CommonJS module saves when it is loaded. */
const { setTimeout } = require('node:timers');
const { setTimeout: wait, scheduler } = require('node:timers/promises');

module.exports = {
  'setTimeout, required from timers': (ms) => new Promise((resolve) => setTimeout(() => resolve(), ms)),
  'setTimeout, required from timers/promises': wait,
  'the same with ref: false': (ms) => wait(ms, undefined, { ref: false }),
  'scheduler.wait': (ms) => scheduler.wait(ms),
};
