/** The interface of VS Code. Only the entry imports it: everything else gets it, in tests another one. */
export type Code = typeof import('vscode');

/** Says something once in a project, and not again in the next session. */
export type Tell = (message: string) => void;
