/** The one hook for `fetch`. It recognises the REST requests of Upstash's SDKs, and hands them to a router. */
import { upstashUrlOf } from '../../embedded/upstash/detect-request.ts';

/** Returns the function that answers requests to this URL, or undefined to let them through. */
export type FetchRouter = (
  url: URL,
  init: RequestInit | undefined,
) => ((request: Request) => Promise<Response>) | undefined;

export function interceptFetch(
  original: typeof fetch,
  environment: Readonly<Record<string, string | undefined>>,
  router: FetchRouter,
): typeof fetch {
  const hook: typeof fetch = async (...args) => {
    const url = upstashUrlOf(args, environment);
    const answer = url && router(url, args[1]);
    return answer === undefined ? original(...args) : answer(new Request(...args));
  };
  // `explore` adds a second hook, and then recognises this one in `steps: [fetch]` by its name.
  return Object.defineProperty(hook, 'name', { value: 'fetch' });
}
