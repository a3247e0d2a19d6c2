/** Text in angle brackets, such as `<cluster dir>`, that is neither a comment nor one of the tags that pages use. */
const PLACEHOLDER = /^\s*<(?!!--|\/?(?:a|br|details|div|iframe|img|kbd|p|sub|summary|sup)(?:\s*\/?>|\s+[\w-]+=))/;
const COMMAND =
  /^(?:[A-Z_]+=\S|(?:aeron|cd|cp|curl|docker|git|java|kubectl|node|npm|npx|pkill|source|ssh|sudo|systemctl) )/;

/**
 * A plugin of markdown-it for pages that are written for a git host: placeholders and `{{` are text, and indented code
 * gets colours and a copy button.
 */
export function asOnGitHost(markdown) {
  const { rules } = markdown.renderer;
  for (const name of ['html_inline', 'html_block']) {
    const render = rules[name];
    rules[name] = (tokens, index, ...rest) => {
      const { content } = tokens[index];
      return PLACEHOLDER.test(content) ? markdown.utils.escapeHtml(content) : render(tokens, index, ...rest);
    };
  }
  for (const name of ['text', 'code_inline']) {
    const render = rules[name];
    rules[name] = (...args) => render(...args).replaceAll('{{', '&#123;&#123;');
  }
  markdown.core.ruler.push('code-blocks', ({ tokens }) => {
    for (const token of tokens) {
      if (token.type === 'code_block') {
        Object.assign(token, { type: 'fence', markup: '```', info: languageOf(token.content) });
      } else if (token.type === 'fence' && token.info.startsWith('console')) {
        // What follows the word is a label for tests.
        token.info = languageOf(token.content);
      }
    }
  });
}

function languageOf(code) {
  if (code.startsWith('$ ') || COMMAND.test(code)) {
    return 'sh';
  }
  return /^aeron\.[\w.]+=/.test(code) ? 'properties' : 'text';
}

/** A transformer of Shiki for commands with their output: the output has no colours, and is not copied. */
export const commandsAlone = {
  name: 'commands-alone',
  line(element, number) {
    if (this.options.lang !== 'sh' || !this.source.startsWith('$ ')) {
      return;
    }
    const lines = this.source.split('\n');
    if (!lines[number - 1].startsWith('$ ') && !lines[number - 2].endsWith('\\')) {
      this.addClassToHast(element, ['output', 'vp-copy-ignore']);
      element.children = [{ type: 'text', value: lines[number - 1] }];
    }
  },
};
