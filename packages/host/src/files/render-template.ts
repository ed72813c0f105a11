import { Eta } from 'eta';

type Render = (template: string, view: object) => string;

/** Renders the templates of one directory. Nothing is escaped. An unknown name is an error. */
export const templateRenderer = (views: string): Render => rendererOf(views, false);

/** Renders the web pages of one directory. What a template prints cannot become markup. */
export const pageRenderer = (views: string): Render => rendererOf(views, true);

function rendererOf(views: string, autoEscape: boolean): Render {
  const eta = new Eta({
    views,
    autoEscape,
    autoTrim: false,
    // An agent that answers must not wait for its disk.
    cache: autoEscape,
    defaultExtension: '',
  });
  return (template, view) => eta.render(template, view);
}
