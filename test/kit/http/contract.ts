import assert from 'node:assert/strict';
import { Ajv2020 } from 'ajv/dist/2020.js';

interface Body {
  readonly required?: boolean;
  readonly content?: Readonly<Record<string, { readonly schema: object }>>;
  readonly $ref?: string;
}

interface Operation {
  readonly requestBody?: Body;
  readonly responses: Readonly<Record<string, Body>>;
  readonly security?: readonly object[];
}

export interface OpenApiDocument {
  readonly security: readonly object[];
  readonly paths: Readonly<Record<string, { readonly post: Operation }>>;
  readonly components: {
    readonly schemas: Readonly<Record<string, Record<string, unknown>>>;
    readonly responses: Readonly<Record<string, Body>>;
    readonly securitySchemes: Readonly<Record<string, { readonly type: string; readonly scheme: string }>>;
  };
}

const ajv = new Ajv2020({ strict: false, validateSchema: false, validateFormats: false, code: { optimize: false } });

/** An OpenAPI document, read as a client reads it. */
export class Contract {
  readonly document: OpenApiDocument;

  constructor(document: unknown) {
    this.document = JSON.parse(JSON.stringify(document));
  }

  /** The Accept header of a call. */
  accept(path: string): string {
    const statuses = Object.keys(this.document.paths[path]!.post.responses);
    return [...new Set(statuses.flatMap((status) => Object.keys(this.#response(path, status).content ?? {})))].join();
  }

  acceptsInput(path: string, json: unknown): boolean {
    return this.#problemOf(this.document.paths[path]!.post.requestBody!, json) === undefined;
  }

  /** Returns undefined if the body fits the response with that status. */
  problemOf(path: string, status: number, text: string): string | undefined {
    const response = this.#response(path, String(status));
    if (text === '') {
      return response.content === undefined ? undefined : 'it has no body';
    }
    return this.#problemOf(response, JSON.parse(text));
  }

  async assertFits(path: string, response: Response): Promise<void> {
    const text = await response.text();
    assert.equal(this.problemOf(path, response.status, text), undefined, `${response.status} ${text}`);
  }

  #response(path: string, status: string): Body {
    const { responses } = this.document.paths[path]!.post;
    const response = responses[status] ?? responses['default']!;
    return response.$ref ? this.document.components.responses[response.$ref.split('/').at(-1)!]! : response;
  }

  #problemOf({ content = {} }: Body, json: unknown): string | undefined {
    const [{ schema } = assert.fail('the document has no body here')] = Object.values(content);
    const fits = ajv.compile({ ...schema, components: this.document.components });
    return fits(json) ? undefined : ajv.errorsText(fits.errors);
  }
}
