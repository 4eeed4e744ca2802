/** The error for a file that is valid, but whose contents this engine can't load. */

export class UnloadableContentError extends Error {
  /** Existing programs may check this name. */
  override readonly name = 'UnfitContent';
}
