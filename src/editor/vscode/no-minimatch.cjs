/** Stands in the extension for a package that the language client only needs to watch operations on files. */
exports.Minimatch = class {
  constructor() {
    throw new Error(
      'the language server requested file operation events, which this extension does not support',
    );
  }
};
