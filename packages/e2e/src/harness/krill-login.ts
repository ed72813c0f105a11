import { openBrowser } from '@krillmanager/agent/api/status-page/testing/browser';
import { eventually } from '@krillmanager/testkit/until';

export type KrillBrowser = Awaited<ReturnType<typeof openKrill>>;

/** Krill's interface in Chromium, through the NGINX of one node. No other name resolves. */
export async function openKrill(node: string, provider: string) {
  const rules = `--host-resolver-rules=MAP krill.lab ${node}, MAP * ~NOTFOUND, EXCLUDE ${provider}`;
  const browser = await openBrowser(rules, '--no-proxy-server');
  const page = await (await browser.newContext({ ignoreHTTPSErrors: true })).newPage();
  page.setDefaultTimeout(90_000);
  const missing: string[] = [];
  page.on('response', (answer) => {
    if (answer.status() === 404 && answer.url().includes('krill.lab')) missing.push(answer.url());
  });
  let authorization = '';
  // The interface sends "Bearer null" with calls that need no login.
  page.on('response', (answer) => {
    const given = answer.request().headers()['authorization'];
    if (answer.ok() && answer.url().includes('/api/v1/') && given) authorization = given;
  });
  return {
    page,
    /** What the interface has asked for in vain. */
    missing,
    /** Fills in Krill's form, or that of the provider. */
    logIn: async (name: string, password: string): Promise<void> => {
      // Chromium gives up if another lab changes this machine's interfaces meanwhile.
      await eventually(() => page.goto('https://krill.lab/'), Boolean, 90_000);
      await page.fill('input[type=username], input[name=login]', name);
      await page.fill('input[type=password]', password);
      await page.click('button[type=submit]');
    },
    /** Waits for the end of the login, and opens the page of a CA. */
    openCa: async (ca: string): Promise<void> => {
      await page.waitForURL(/\/ui\/cas\//);
      await page.goto(`https://krill.lab/ui/cas/${ca}`);
    },
    shows: (text: string) => page.getByText(text).first().waitFor({ state: 'attached' }),
    /** Adds a ROA with the rights of the login. @returns the status of Krill's answer */
    addRoa: (ca: string, prefix: string, asn: number): Promise<number> =>
      page.evaluate(async ([url, request]) => (await fetch(url, request)).status, [
        `/api/v1/cas/${ca}/routes`,
        {
          method: 'POST',
          headers: { authorization },
          body: JSON.stringify({ added: [{ prefix, asn }], removed: [] }),
        },
      ] as const),
    close: () => browser.close(),
  };
}
