/**
 * The VS Code API. Only the entry point imports `vscode`. Other modules receive it as an argument, so that tests can
 * pass a fake.
 */
export type VsCodeApi = typeof import('vscode');

/** Shows a message once per workspace, and remembers that across sessions. */
export type NotifyOnce = (message: string) => void;
