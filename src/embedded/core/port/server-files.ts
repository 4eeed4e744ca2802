/** Gives commands access to the configuration file and the ACL file that a server was started with. */
export interface ServerFiles {
  /** The configuration file, for INFO. */
  readonly configurationPath?: string;
  /** The highest `maxclients` that the limit on open files allows. */
  readonly maxClientsLimit?: number;
  /** Implements CONFIG REWRITE. @throws Error if the file can't be written */
  readonly rewriteConfiguration?: () => void;
  /**
   * Reloads the TLS port's certificates from the current settings.
   * @throws Error if they can't be loaded, in which case the old certificates stay in use
   */
  readonly applyCertificates?: () => void;
  /** Implements ACL LOAD. Returns an error message if the file is invalid, in which case nothing has changed. */
  readonly loadUsers?: () => string | undefined;
  /** Implements ACL SAVE. @throws Error if the file can't be written */
  readonly saveUsers?: () => void;
}
