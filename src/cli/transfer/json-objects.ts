import { LineError, type LineName, MAX_ROW_TEXT } from './text-file.ts';

/** The text of an outermost object, which has not been parsed. */
export interface ObjectText {
  readonly text: string;
  readonly firstLine: number;
  readonly name: LineName;
}

const FORMS = 'write one array of objects, or one object after another';
/** Also the byte order mark of a joined file, and the record separator of RFC 7464. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: that separator is one
const SPACE = /[\s\x1e]/;

/**
 * Finds the objects in a sequence of objects or of arrays, and holds only one at a time. A streaming parser would round numbers
 * and drop repeated keys, so this follows only strings and braces, and leaves the rest to `parseJson`.
 */
export class JsonObjects {
  #line: number = 1;
  #previous: string = '';
  #count: number = 0;
  /** Undefined before the first array. */
  #isInArray: boolean | undefined;
  #isLinePerRow: boolean = true;
  /** The lines of the latest `[`, until an object follows it, and of the two ends of the latest object. */
  #bracketLine: number | undefined;
  #firstLine: number = 0;
  #lastLine: number = 0;
  #name: LineName = 0;
  /** What earlier pieces had of the current object. */
  #start: string = '';
  #depth: number = 0;
  #isInString: boolean = false;
  #isEscaped: boolean = false;

  /** Whether the file is laid out as by `sqlite3 -json`: an array with one object on each line, and no other line. */
  get isOfSqlite(): boolean {
    return this.#isInArray !== undefined && this.#isLinePerRow;
  }

  /**
   * Yields the objects that end in the next piece of the file. One with a line break in a string ends there.
   * @throws LineError
   */
  *take(piece: string): Generator<ObjectText> {
    let from = 0;
    for (let at = 0; at < piece.length; at++) {
      const character = piece[at]!;
      if (this.#depth === 0) {
        this.#between(character);
        from = at;
      } else if (this.#endsObject(character)) {
        this.#isLinePerRow &&= this.#firstLine === this.#line;
        this.#lastLine = this.#line;
        yield this.#object(piece.slice(from, at + 1));
      }
      if (character === '\r' || (character === '\n' && this.#previous !== '\r')) {
        this.#line++;
      }
      this.#previous = character;
    }
    this.#start += this.#depth > 0 ? piece.slice(from) : '';
    if (this.#start.length > MAX_ROW_TEXT) {
      const advice = `add its closing brace if that is missing. If it contains the rows, ${FORMS}`;
      throw new LineError(this.#name, `the object has more than ${MAX_ROW_TEXT} characters; ${advice}`);
    }
  }

  /** @throws LineError */
  end(): void {
    if (this.#depth > 0) {
      throw new LineError(this.#name, 'the object does not end; a brace is missing, or the file is incomplete');
    }
    if (this.#isInArray) {
      throw new LineError(this.#bracketLine ?? this.#lastLine, 'the array does not end; the file may be incomplete');
    }
  }

  #between(character: string): void {
    if (character === '{' && this.#isInArray !== false) {
      const sharesLine = this.#lastLine === this.#line;
      this.#count++;
      this.#name = sharesLine ? `${this.#line}, object ${this.#count}` : this.#line;
      this.#isLinePerRow &&= !sharesLine && (this.#bracketLine ?? this.#line) === this.#line;
      this.#bracketLine = undefined;
      this.#firstLine = this.#line;
      this.#depth = 1;
    } else if (character === '[' && !(this.#isInArray ?? this.#count > 0)) {
      this.#isInArray = true;
      this.#bracketLine = this.#line;
    } else if (character === ']' && this.#isInArray) {
      this.#isInArray = false;
      this.#isLinePerRow &&= this.#lastLine === this.#line;
    } else if (!SPACE.test(character) && !(character === ',' && this.#isInArray)) {
      const subject = this.#lastLine === this.#line ? `what follows object ${this.#count}` : 'it';
      const problem = this.#isInArray === false ? 'comes after the end of the array' : 'is not a JSON object';
      throw new LineError(this.#line, `${subject} ${problem}; ${FORMS}`);
    }
  }

  #endsObject(character: string): boolean {
    if (!this.#isInString) {
      this.#isInString = character === '"';
      this.#depth += character === '{' ? 1 : character === '}' ? -1 : 0;
      return this.#depth === 0;
    }
    this.#isInString = this.#isEscaped || character !== '"';
    this.#isEscaped = !this.#isEscaped && character === '\\';
    return character === '\n' || character === '\r';
  }

  #object(end: string): ObjectText {
    const text = this.#start + end;
    this.#start = '';
    return { text, firstLine: this.#firstLine, name: this.#name };
  }
}
