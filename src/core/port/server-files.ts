/** Files of whoever has started a server, as commands need them: the configuration, and the users. */
export interface ServerFiles {
  /** The configuration file, for INFO. */
  readonly configurationPath?: string;
  /** The highest `maxclients` that the limit on open files allows. */
  readonly clientLimit?: number;
  /** CONFIG REWRITE. @throws Error when it cannot be written */
  readonly rewriteConfiguration?: () => void;
  /** Has the TLS port take the certificates that the parameters name. @throws Error, and it goes on with those before */
  readonly applyCertificates?: () => void;
  /** ACL LOAD; returns what is wrong in the file, in which case nothing has changed. */
  readonly loadUsers?: () => string | undefined;
  /** ACL SAVE. @throws Error when it cannot be written */
  readonly saveUsers?: () => void;
}
