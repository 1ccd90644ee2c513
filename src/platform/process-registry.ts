import { collectDefaultMetrics, Registry } from 'prom-client';

/**
 * A registry that also has the memory, CPU and event loop metrics of Node.js. They begin with the first scrape, because measuring the
 * event loop wakes a process a hundred times a second.
 */
export class ProcessRegistry extends Registry {
  #isMeasuring = false;

  override metrics(): Promise<string> {
    if (!this.#isMeasuring) collectDefaultMetrics({ register: this });
    this.#isMeasuring = true;
    return super.metrics();
  }
}
