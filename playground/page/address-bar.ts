import { type Address, formatAddress, parseAddress } from '../story.ts';
import type { Player } from './player.ts';

/** The source of playground/example.ts, which the build puts here. */
declare const EXAMPLE_SOURCE: string;
export const EXAMPLE = EXAMPLE_SOURCE;

/** Browsers limit how often a page may change its address. */
const WRITE_INTERVAL_MS = 400;
/** The key of the code that was written or accepted in this tab. */
const OWN_CODE = 'aeron-ts playground code';

/** Keeps the story and the address of the page the same. Code from an address runs only after `accept`. */
export class AddressBar {
  /** An address with code that the reader has neither written nor accepted. */
  foreign: Address | undefined;
  /** What is wrong with the address that the page was opened with. */
  complaint: string | undefined;
  /** The code that the editor is to show. It is a new object each time that an address is opened. */
  opened = { source: EXAMPLE };
  readonly #player: Player;

  constructor(player: Player) {
    this.#player = player;
    this.#read();
    addEventListener('hashchange', () => this.#read());
    setInterval(() => this.#write(), WRITE_INTERVAL_MS);
  }

  /** The part of the page's address that tells the story, with its `#`. */
  get hash(): string {
    return `#${formatAddress(this.foreign ?? this.#player.address, EXAMPLE)}`;
  }

  accept(): void {
    this.#open(this.foreign!);
  }

  /** Begins again, with the example instead of other code. */
  openExample(): void {
    this.#open({ story: { ...this.#player.story, actions: [], source: EXAMPLE }, atMs: undefined });
  }

  #read(): void {
    this.complaint = undefined;
    let address = parseAddress('', EXAMPLE);
    try {
      address = parseAddress(location.hash, EXAMPLE);
    } catch (error) {
      this.complaint = `The example plays, because the address was wrong: ${(error as Error).message}.`;
    }
    const { source } = address.story;
    if (source === EXAMPLE || source === withStorage((storage) => storage.getItem(OWN_CODE))) {
      this.#open(address);
    } else {
      this.foreign = address;
      this.opened = { source };
      this.#player.hold({ ...address.story, source: EXAMPLE });
    }
  }

  #open(address: Address): void {
    this.foreign = undefined;
    this.opened = { source: address.story.source };
    this.#player.open(address);
  }

  #write(): void {
    const { hash } = this;
    if (this.foreign === undefined && hash !== location.hash) {
      withStorage((storage) => storage.setItem(OWN_CODE, this.#player.story.source));
      history.replaceState(null, '', hash);
    }
  }
}

/** A browser may refuse its storage. The reader's own code then needs a click after a reload, like any other. */
function withStorage<Result>(use: (storage: Storage) => Result): Result | undefined {
  try {
    return use(sessionStorage);
  } catch {
    return undefined;
  }
}
