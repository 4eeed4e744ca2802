// Deletes a key over plain sockets, as a module or as a program.
const { Socket } = require('node:net');

function sendToAll(targets, key) {
  const send = (target) =>
    new Promise((done) => {
      const socket = new Socket().connect(target).on('error', done);
      socket
        .on('data', () => done(socket.destroy()))
        .write(`*2\r\n$3\r\nDEL\r\n$${key.length}\r\n${key}\r\n`);
    });
  return Promise.all(targets.map(send));
}

module.exports = { sendToAll };
if (require.main === module) void sendToAll(...JSON.parse(process.argv[2]));
