import { useActionState } from 'react';

/** Reloads the page on success, so that its connection belongs to the new user. Otherwise returns the reason. */
async function post(path: string, body: object = {}): Promise<string> {
  const response = await fetch(path, { method: 'POST', body: JSON.stringify(body) }).catch(() => undefined);
  if (!response?.ok) return response?.text() ?? 'The shop cannot be reached.';
  location.reload();
  return '';
}

export function Login() {
  const [error, logIn] = useActionState((_: string, form: FormData) => post('/login', { name: form.get('name') }), '');
  return (
    <form className="card" action={logIn}>
      <h2>Log in to choose seats</h2>
      <label>
        Name
        <input name="name" required maxLength={40} autoComplete="username" />
      </label>
      <button type="submit" className="primary">
        Log in
      </button>
      {error && <p role="alert">{error}</p>}
      <p className="hint">Any name will do. Open a second window to see seats change as they are taken.</p>
    </form>
  );
}

export function Logout({ user }: { user: string }) {
  return (
    <p className="user">
      <b>{user}</b>
      <button type="button" onClick={() => post('/logout')}>
        Log out
      </button>
    </p>
  );
}
