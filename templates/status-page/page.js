// Without this script, the page loads itself again.
const everyMs = 10_000;
const silent = document.querySelector('#silent');

async function refresh() {
  try {
    const answer = await fetch('/', { signal: AbortSignal.timeout(everyMs) });
    if (!answer.ok) throw new Error(answer.statusText);
    const fresh = new DOMParser().parseFromString(await answer.text(), 'text/html');
    // Text that someone is about to copy stays.
    const parts = getSelection().isCollapsed ? ['title', 'link', 'main'] : ['title', 'link'];
    for (const part of parts) {
      document.querySelector(part).replaceWith(fresh.querySelector(part));
    }
    silent.hidden = true;
  } catch {
    silent.hidden = false;
    document.title = document.title.replace(/^.*?(?= · |$)/, 'No answer');
    const icon = document.querySelector('link');
    icon.href = icon.href.replace(/%23\w{6}/, '%23c53030');
  }
}

// A tab in the background is refreshed, too, because its title and icon are still seen.
setInterval(refresh, everyMs);
document.addEventListener('visibilitychange', refresh);
