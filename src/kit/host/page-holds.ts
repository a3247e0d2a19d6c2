import { holdPages, type Page } from '../table/mod.ts';
import type { ServiceCore } from './machine/service-core.ts';

/** Pages that stay as they are until `release`. */
export interface HeldPages {
  /** The holder may release single pages itself, and remove them. */
  readonly pages: Page[];
  release(): void;
}

/** The pages that snapshots and copies hold beyond the end of a call. */
export class PageHolds {
  readonly lists: Set<Page[]> = new Set();
  releaseCount: number = 0;

  hold({ state }: ServiceCore): HeldPages {
    const pages = holdPages(state.tables.values());
    this.lists.add(pages);
    const release = (): void => {
      for (const page of pages.splice(0)) {
        page.holders--;
      }
      this.lists.delete(pages);
      this.releaseCount++;
    };
    return { pages, release };
  }
}
