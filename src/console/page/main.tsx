/** The entry point of the web page. The server sends the data, `live.ts` stores it, and there is a component for each page. */
import { render } from 'preact';
import plotStyle from 'uplot/dist/uPlot.min.css';
import { App } from './app.tsx';
import logo from './logo.svg';
import style from './style.css';

const sheet = new CSSStyleSheet();
sheet.replaceSync(plotStyle + style);
document.adoptedStyleSheets = [sheet];
document.querySelector('link[rel=icon]')?.setAttribute('href', logo);
render(<App />, document.body);
