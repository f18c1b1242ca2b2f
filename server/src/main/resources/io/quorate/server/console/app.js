// Navigation, login and refreshing. A page is {title, load, render, actions, refreshMillis}: `load` fetches what
// `render` shows. The address is #PAGE or #PAGE/ARGUMENT, and `load` gets the argument.
import {ApiError, get, post, setToken} from './api.js';
import {h, patch} from './dom.js';
import {button} from './parts.js';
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

const [header, main, form] = ['header', 'main', 'login'].map(id => document.getElementById(id));
const shown = new Map();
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
  document.title = session ? `${page.title} · Quorate` : 'Quorate';
  patch(header, [
    h('div.brand', h('img', {src: 'icon.svg', alt: '', width: 20, height: 20}), 'Quorate'),
    session && h('nav', Object.entries(pages()).map(([each, {title}]) =>
      h('a', {href: `#${each}`, 'aria-current': each === name && 'page'}, title))),
    session?.loggedIn && h('div.row', h('span.muted', session.user), button('button', 'logOut', '', {}, 'Log out')),
  ]);
  main.hidden = !form.hidden;
  main.classList.toggle('stale', problem != null);
  patch(main, [
    problem && h('div.card.alert.bad', {role: 'alert'}, `Cannot refresh: ${problem}. Trying again.`),
    refusal && h('div.card.alert.warn', {role: 'alert'}, `Not done: ${refusal}.`),
    shown.has(name) ? page.render(shown.get(name)) : !problem && h('p.empty', 'Loading…'),
  ]);
}

// By default once a second while the tab is visible, and less often if the page is slow to load. A cheap page is slow only
// when it waits for a failed node, and then it matters most.
async function refresh() {
  clearTimeout(timer);
  const own = ++round;
  const began = performance.now();
  try {
    session ??= await get('session');
    const name = pageName();
    const data = await pages()[name].load(location.hash.split('/')[1]);
    if (own !== round) return;
    shown.set(name, data);
    problem = null;
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    if (own !== round) return;
    if (error.status === 401) return askForLogin();
    problem = error.message;
  }
  render();
  const {isCheap, refreshMillis = 1000} = pages()[pageName()];
  const pause = isCheap ? refreshMillis : Math.min(3 * refreshMillis, Math.max(refreshMillis, 10 * (performance.now() - began)));
  if (!document.hidden && !shown.get('bank')?.isOver) timer = setTimeout(refresh, pause);
}

function askForLogin() {
  setToken(null);
  session = problem = null;
  shown.clear();
  form.hidden = false;
  render();
  form.elements.password.focus();
}

function navigate() {
  if (!form.hidden) return;
  refusal = null;
  render();
  refresh();
}

form.addEventListener('submit', async event => {
  event.preventDefault();
  const message = document.getElementById('login-error');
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
  if (!action) return;
  const actions = {logOut: () => post('logout').finally(() => setToken(null)), ...pages()[pageName()].actions};
  try {
    await actions[action](argument);
    navigate();
  } catch (error) {
    refusal = error.message;
    render();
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
