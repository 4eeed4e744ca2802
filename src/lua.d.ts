/** The package's own Lua scripts are imported as strings. */
declare module '*.lua' {
  const source: string;
  export default source;
}
