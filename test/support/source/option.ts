/** The options with which Node runs the sources as they stand. */
export const FROM_SOURCE = ['--import', new URL('./register.mjs', import.meta.url).href] as const;
