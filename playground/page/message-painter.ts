import type { Message, MessageKind } from '../report.ts';
import { CLIENT } from '../story.ts';
import { placeOn } from './places.ts';
import { type Player, SPEEDS } from './player.ts';

/** The radius of each kind in pixels, and the variable of the style sheet with its colour. */
const LOOKS: Readonly<Record<MessageKind, { readonly radius: number; readonly colour: string }>> = {
  call: { radius: 5.5, colour: '--fine' },
  answer: { radius: 5.5, colour: '--fine' },
  entry: { radius: 5.5, colour: '--leader' },
  election: { radius: 4.5, colour: '--election' },
  position: { radius: 2.5, colour: '--muted' },
};
/** The distance of a message from its link, in pixels: the two directions pass each other. */
const LANE = 4;
/** The length of the tail of a message, as a share of its link. */
const TAIL = 0.14;
/** A message ends in the middle of a cut link. */
const CUT = 0.5;

type Size = readonly [width: number, height: number];

/** Draws the messages that are on their way. */
export class MessagePainter {
  readonly #canvas: HTMLCanvasElement;
  readonly #context: CanvasRenderingContext2D;
  readonly #colours = new Map<string, string>();
  #width = 0;
  #height = 0;
  #memberSize: Size = [0, 0];
  #clientSize: Size = [0, 0];
  /** What the canvas shows; a page that stands still draws nothing. */
  #painted = '';

  constructor(canvas: HTMLCanvasElement) {
    this.#canvas = canvas;
    this.#context = canvas.getContext('2d')!;
    new ResizeObserver(() => this.#reset()).observe(canvas);
    matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => this.#reset());
  }

  paint({ recording, timeMs, story, isPlaying, isSeeking, speed }: Player): void {
    const hasNames = !isPlaying || speed === SPEEDS[0];
    const picture = `${timeMs} ${recording.hashAt(timeMs)} ${hasNames}`;
    if (picture === this.#painted) {
      return;
    }
    this.#painted = picture;
    this.#context.clearRect(0, 0, this.#width, this.#height);
    for (const message of isSeeking ? [] : recording.messagesAt(timeMs)) {
      this.#draw(message, (timeMs - message.timeMs) / message.durationMs, story.members, hasNames);
    }
  }

  #draw({ from, to, kind, name, isLost }: Message, progress: number, members: number, hasName: boolean): void {
    const pointAt = (part: number) => {
      const { x, y } = placeOn([from, to], part, members);
      return [x * this.#width, y * this.#height] as const;
    };
    const [[x0, y0], [x1, y1]] = [pointAt(0), pointAt(1)];
    const length = Math.hypot(x1 - x0, y1 - y0);
    const [rightX, rightY] = [(y0 - y1) / length, (x1 - x0) / length];
    // It travels from the edge of one machine to that of the other.
    const hiddenBy = (machine: number) => {
      const [width, height] = machine === CLIENT ? this.#clientSize : this.#memberSize;
      return Math.min(width / Math.abs(x1 - x0), height / Math.abs(y1 - y0)) / 2;
    };
    const share = hiddenBy(from) + progress * (1 - hiddenBy(from) - hiddenBy(to));
    if (isLost && share > CUT) {
      return;
    }
    const [x, y] = pointAt(share);
    const [tailX, tailY] = pointAt(Math.max(hiddenBy(from), share - TAIL));
    const { radius, colour } = LOOKS[kind];
    const context = this.#context;
    context.save();
    context.translate(rightX * LANE, rightY * LANE);
    context.fillStyle = this.#colour(colour);
    context.globalAlpha = 0.25;
    context.beginPath();
    context.moveTo(tailX, tailY);
    context.lineTo(x + rightX * radius, y + rightY * radius);
    context.lineTo(x - rightX * radius, y - rightY * radius);
    context.fill();
    context.globalAlpha = 1;
    context.beginPath();
    context.arc(x, y, radius, 0, 2 * Math.PI);
    context.fill();
    if (hasName && kind !== 'position') {
      context.font = '600 11px system-ui, sans-serif';
      context.textAlign = rightX < 0 ? 'right' : 'left';
      context.textBaseline = 'middle';
      context.lineWidth = 3;
      context.lineJoin = 'round';
      context.strokeStyle = this.#colour('--surface');
      context.strokeText(name, x + rightX * 10, y + rightY * 13);
      context.fillText(name, x + rightX * 10, y + rightY * 13);
    }
    context.restore();
  }

  #colour(variable: string): string {
    if (!this.#colours.has(variable)) {
      this.#colours.set(variable, getComputedStyle(this.#canvas).getPropertyValue(variable));
    }
    return this.#colours.get(variable)!;
  }

  #reset(): void {
    const canvas = this.#canvas;
    this.#width = canvas.clientWidth;
    this.#height = canvas.clientHeight;
    canvas.width = Math.round(this.#width * devicePixelRatio);
    canvas.height = Math.round(this.#height * devicePixelRatio);
    this.#context.scale(devicePixelRatio, devicePixelRatio);
    const sizeOf = (selector: string): Size => {
      const { offsetWidth, offsetHeight } = canvas.parentElement!.querySelector<HTMLElement>(selector)!;
      return [offsetWidth, offsetHeight];
    };
    this.#memberSize = sizeOf('.member');
    this.#clientSize = sizeOf('.client');
    this.#colours.clear();
    this.#painted = '';
  }
}
