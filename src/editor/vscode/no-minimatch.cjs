/** Stands in the extension for a package that the language client only needs to watch operations on files. */
exports.Minimatch = class {
  constructor() {
    throw new Error(
      'the language server has asked for operations on files, which the extension does not know',
    );
  }
};
