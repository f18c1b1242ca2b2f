// Calls to the node. The login token lasts as long as the tab.

export class ApiError extends Error {
  constructor(status, message) {
    super(message);
    this.status = status;
  }
}

export const setToken = token => token ? sessionStorage.setItem('token', token) : sessionStorage.removeItem('token');
export const hasToken = () => sessionStorage.getItem('token') != null;
export const get = path => call(path, {});
export const post = (path, body = {}) => call(path, {method: 'POST', body: JSON.stringify(body)});

async function call(path, options) {
  const headers = {'Content-Type': 'application/json'};
  const token = sessionStorage.getItem('token');
  if (token) headers.Authorization = `Bearer ${token}`;
  const response = await fetch(`api/${path}`, {...options, headers, signal: AbortSignal.timeout(15000)})
    .catch(() => { throw new ApiError(0, 'the server does not answer'); });
  if (!response.ok) throw new ApiError(response.status, (await response.text()).trim());
  return response.json();
}
