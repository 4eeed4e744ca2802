export function addHooks(url: string, data?: unknown): Promise<void>;
