/** The bundler embeds style sheets as text, and pictures as data URLs. */
declare module '*.css' {
  const text: string;
  export default text;
}

declare module '*.svg' {
  const url: string;
  export default url;
}
