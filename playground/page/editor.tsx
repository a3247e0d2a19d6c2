import { MAX_SOURCE_LENGTH } from '../story.ts';

const KEYWORDS =
  'as async await break case catch class const continue default delete do else export finally for from function if import ' +
  'in instanceof interface let new of return switch throw try type typeof while';
/** The kinds of tokens, in the order of the groups of `TOKEN`. */
const KINDS = ['comment', 'text', 'keyword', 'value', 'name'];
const TOKEN = new RegExp(
  [
    /(\/\/.*|\/\*.*?\*\/)/.source,
    /('(?:\\.|[^'\\])*'|"(?:\\.|[^"\\])*"|`(?:\\.|[^`\\])*`)/.source,
    `(?<!\\.)\\b(${KEYWORDS.replaceAll(' ', '|')})\\b(?!:)`,
    /\b(\d[\d_.]*n?|true|false|null|undefined)\b/.source,
    /\b([a-zA-Z_]\w*)(?=\()/.source,
  ].join('|'),
);

interface Props {
  readonly source: string;
  readonly isReadOnly: boolean;
  /** The line to mark, counted from 1. */
  readonly wrongLine: number | undefined;
  readonly onEdit: (source: string) => void;
}

/** A text area with invisible letters, over the same text in colours. Long lines wrap, so no code is out of sight. */
export function Editor({ source, isReadOnly, wrongLine, onEdit }: Props) {
  return (
    <div class="editor">
      <div>
        <pre aria-hidden="true">
          {source.split('\n').map((line, index) => (
            <div key={index} class={index + 1 === wrongLine ? 'wrong' : undefined}>
              {coloured(line)}
            </div>
          ))}
        </pre>
        <textarea
          aria-label="The code of the service and its client"
          value={source}
          readOnly={isReadOnly}
          maxLength={MAX_SOURCE_LENGTH}
          spellcheck={false}
          autocapitalize="off"
          autocomplete="off"
          onInput={({ currentTarget }) => onEdit(currentTarget.value)}
          onKeyDown={keepIndentation}
        />
      </div>
    </div>
  );
}

function coloured(line: string) {
  // `split` returns the text before each token, and then all groups.
  return line.split(TOKEN).map((text, index) => {
    const kind = KINDS[(index % (KINDS.length + 1)) - 1];
    return kind === undefined || text === undefined ? (
      text
    ) : (
      <span key={index} class={kind}>
        {text}
      </span>
    );
  });
}

function keepIndentation(event: KeyboardEvent): void {
  if (event.key !== 'Enter' || event.isComposing) {
    return;
  }
  const { value, selectionStart } = event.currentTarget as HTMLTextAreaElement;
  const line = value.slice(0, selectionStart).split('\n').at(-1)!;
  const indentation = /^ */.exec(line)![0] + (/[{[(]$/.test(line) ? '  ' : '');
  // Nothing else inserts text so that it can be undone.
  if (document.execCommand('insertText', false, `\n${indentation}`)) {
    event.preventDefault();
  }
}
