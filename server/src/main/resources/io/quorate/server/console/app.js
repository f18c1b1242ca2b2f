// Navigation, login and refreshing. A page is {title, load, render, actions, refreshMillis}: `load` fetches what
// `render` shows, and `render` also learns whether that is stale. The address is #PAGE or #PAGE/ARGUMENT. `load` gets the
// argument, and a page's `argument` function gives the one for its link.
import {ApiError, get, hasToken, post, setToken} from './api.js';
import {h, patch} from './dom.js';
import {button, dateTime} from './parts.js';
import bank from './bank.js';
import events from './events.js';
import history from './history.js';
import hot from './hot.js';
import jobs from './jobs.js';
import overview from './overview.js';
import regions from './regions.js';
import slow from './slow.js';
import statements from './statements.js';
import traces from './traces.js';
import transactions from './transactions.js';

const [header, main, form, message] = ['header', 'main', 'login', 'login-error'].map(id => document.getElementById(id));
const LATE_MILLIS = 5000;

// The actions that the server has not answered yet, or whose result the page does not show yet.
const pending = new Set();

// The data that was loaded last, as {name, data, time}.
let shown = null;
let session = null;
let problem = null;
let refusal = null;
let timer = 0;
let typing = 0;
let round = 0;

const pages = () => ({
  ...session?.demo && {bank}, ...session?.monitor && {overview, regions}, history, statements, slow, hot, traces,
  transactions, jobs, ...session?.monitor && {events},
});

function pageName() {
  const [name] = location.hash.slice(1).split('/');
  return Object.hasOwn(pages(), name) ? name : Object.keys(pages())[0];
}

function render() {
  const name = pageName();
  const page = pages()[name];
  const isLoaded = shown?.name === name;
  document.title = session ? `${page.title} · Quorate` : 'Quorate';
  patch(header, [
    h('div.brand', h('img', {src: 'icon.svg', alt: '', width: 20, height: 20}), 'Quorate'),
    session && h('nav', Object.entries(pages()).map(([each, {title, argument}]) =>
      h('a', {href: argument ? `#${each}/${argument()}` : `#${each}`, 'aria-current': each === name && 'page'}, title))),
    session?.loggedIn && h('div.row', h('span.muted', session.user), button('button', 'logOut', '', {}, 'Log out')),
  ]);
  main.hidden = !form.hidden;
  main.classList.toggle('stale', problem != null);
  patch(main, [
    problem && h('div.card.alert.bad', {role: 'alert'}, `Cannot refresh: ${problem}. Trying again.`,
      isLoaded && ` What follows is from ${dateTime(shown.time)}.`),
    refusal && h('div.card.alert.warn', {role: 'alert'}, `Not done: ${refusal}.`),
    isLoaded ? page.render(shown.data, problem != null) : !problem && h('p.empty', 'Loading…'),
  ]);
}

// By default once a second while the tab is visible, and less often if the page is slow to load. A cheap page is slow only
// when it waits for a failed node, and then it matters most. It counts as stale long before its request times out.
async function refresh() {
  clearTimeout(timer);
  const own = ++round;
  const began = performance.now();
  const late = setTimeout(() => {
    if (own !== round || !pages()[pageName()].isCheap) return;
    problem ??= 'the server is slow to answer';
    render();
  }, LATE_MILLIS);
  try {
    session ??= await get('session');
    const name = pageName();
    const data = await pages()[name].load(location.hash.split('/')[1]);
    if (own !== round) return;
    shown = {name, data, time: Date.now() / 1000};
    problem = null;
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    if (own !== round) return;
    if (error.status === 401) return askForLogin();
    problem = error.message;
  } finally {
    clearTimeout(late);
  }
  render();
  const {isCheap, refreshMillis = 1000} = pages()[pageName()];
  const pause = isCheap ? refreshMillis : Math.min(3 * refreshMillis, Math.max(refreshMillis, 10 * (performance.now() - began)));
  if (!document.hidden && !(pageName() === 'bank' && shown?.data.isOver)) timer = setTimeout(refresh, pause);
}

function askForLogin() {
  if (hasToken()) message.textContent = 'Your login has ended. Log in again.';
  setToken(null);
  session = problem = shown = null;
  form.hidden = false;
  render();
  form.elements.password.focus();
}

function navigate() {
  if (!form.hidden) return;
  refusal = null;
  render();
  return refresh();
}

form.addEventListener('submit', async event => {
  event.preventDefault();
  const fields = Object.fromEntries(new FormData(form));
  form.elements.password.value = message.textContent = '';
  try {
    setToken((await post('login', fields)).token);
    form.hidden = true;
    navigate();
  } catch (error) {
    message.textContent = `Cannot log in: ${error.message}.`;
  }
});

document.addEventListener('click', async event => {
  const {action, argument} = event.target.closest('[data-action]')?.dataset ?? {};
  const key = `${action} ${argument}`;
  if (!action || pending.has(key)) return;
  const actions = {logOut: () => post('logout').finally(() => setToken(null)), ...pages()[pageName()].actions};
  try {
    const request = actions[action](argument);
    if (request instanceof Promise) {
      pending.add(key);
      await request;
    }
    await navigate();
  } catch (error) {
    refusal = error.message;
    render();
  } finally {
    pending.delete(key);
  }
});

// A field with data-input calls the page's action of that name with its text, and reloads once the typing pauses.
document.addEventListener('input', ({target}) => {
  if (!target.dataset.input) return;
  pages()[pageName()].actions[target.dataset.input](target.value);
  clearTimeout(typing);
  typing = setTimeout(navigate, 200);
});

addEventListener('hashchange', () => {
  scrollTo(0, 0);
  navigate();
});
addEventListener('periodchange', navigate);
document.addEventListener('visibilitychange', () => document.hidden || navigate());
navigate();
