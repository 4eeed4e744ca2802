/** The arguments of the DAP requests that the Adapter supports. Each request uses only a few of these fields. */
import type { LaunchConfiguration } from './launch-configuration.ts';

export interface SourceBreakpoint {
  readonly line?: number;
  readonly condition?: string;
  /** For a data breakpoint: the ID that `dataBreakpointInfo` returned. */
  readonly dataId?: string;
}

export interface RequestArguments extends LaunchConfiguration {
  /** For `restart`: the latest launch configuration. */
  readonly arguments?: LaunchConfiguration;
  readonly source?: { readonly path?: string };
  readonly breakpoints?: readonly SourceBreakpoint[];
  readonly frameId?: number;
  readonly variablesReference?: number;
  readonly name?: string;
  readonly value?: string;
  readonly expression?: string;
  readonly context?: string;
}
