/** Holds back the debugged command's output while the prompt is shown, so that the two don't mix. */
export class BufferedOutput {
  readonly #pendingWrites: (() => void)[] = [];
  #isPaused = false;

  readonly write = (stream: 'stdout' | 'stderr', chunk: Buffer): void => {
    const show = (): void => void process[stream].write(chunk);
    if (this.#isPaused) this.#pendingWrites.push(show);
    else show();
  };

  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    this.#isPaused = false;
    for (const show of this.#pendingWrites.splice(0)) show();
  }
}
