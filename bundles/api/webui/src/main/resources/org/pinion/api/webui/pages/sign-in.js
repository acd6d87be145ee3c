/*
 * Licensed under the Apache License, Version 2.0 (the "License");
 * you may not use this file except in compliance with the License.
 * You may obtain a copy of the License at
 *
 *     http://www.apache.org/licenses/LICENSE-2.0
 *
 * Unless required by applicable law or agreed to in writing, software
 * distributed under the License is distributed on an "AS IS" BASIS,
 * WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
 * See the License for the specific language governing permissions and
 * limitations under the License.
 */

/* Signing in with a password, with a token, with a link, or with an OpenID Connect issuer. */

import {callOpenly, enter, enterWithIssuer, enterWithToken, signInMethod, user} from './api.js';
import {button, h, show} from './dom.js';
import {authorization, whenChangedElsewhere} from './session.js';
import {sentence} from './text.js';

/** Holds the state and the PKCE verifier while the browser is at the issuer. */
const PENDING = 'pinion.sign-in';
const REDIRECT_URI = location.origin + location.pathname;

const LINK = '#sign-in=';

/** Why the sign-in with the issuer or a link has failed, for the next dialog. */
let issuerFailure = '';

/**
 * Sends the browser to an issuer, which sends it back to this page.
 * @param {{name: string, issuer: string}} chosen its name in the settings, and its URL
 */
async function leaveForIssuer(chosen) {
  const {url, ...pending} = await callOpenly('oidc/authorize', {name: chosen.name, redirect_uri: REDIRECT_URI});
  sessionStorage.setItem(PENDING, JSON.stringify({...pending, ...chosen, hash: location.hash}));
  location.assign(url);
}

/** Completes the sign-in if the issuer has just sent the browser back, and returns to the view that was open. */
export async function returnFromIssuer() {
  const response = new URLSearchParams(location.search);
  if (!response.has('state')) {
    return;
  }
  const pending = JSON.parse(sessionStorage.getItem(PENDING));
  sessionStorage.removeItem(PENDING);
  history.replaceState(null, '', REDIRECT_URI + (pending?.hash ?? ''));
  if (pending?.state !== response.get('state')) {
    issuerFailure = 'That sign-in was not begun in this tab. Sign in again.';
  } else if (response.has('iss') && response.get('iss') !== pending.issuer) {
    // One issuer's code must not be sent to another (RFC 9207).
    issuerFailure = 'The response is from another issuer than the one that you chose. Sign in again.';
  } else if (response.has('error')) {
    issuerFailure = sentence(`the issuer refused the sign-in: ${response.get('error_description') ?? response.get('error')}`);
  } else {
    await enterWithIssuer({name: pending.name, code: response.get('code'), code_verifier: pending.code_verifier, redirect_uri: REDIRECT_URI}).catch((error) => {
      issuerFailure = sentence(error.message);
    });
  }
}

/** Signs in if the page was opened by the link of "ipfs-cluster-ctl console", and takes the link's code out of the address. */
export async function followSignInLink() {
  // A link that is pasted into an open console changes only the fragment.
  addEventListener('hashchange', () => location.hash.startsWith(LINK) && location.reload());
  if (!location.hash.startsWith(LINK)) {
    return;
  }
  const code = location.hash.slice(LINK.length);
  history.replaceState(null, '', REDIRECT_URI);
  try {
    const {token, expires_in: seconds} = await callOpenly('ui/api/sign-in', {}, {'X-Pinion-Sign-In': code});
    await enterWithToken(token, {expiresAt: Date.now() + seconds * 1000});
  } catch (error) {
    issuerFailure = sentence(error.message);
  }
}

/** @returns {Promise<{ways: string[], issuers: {name: string, issuer: string}[], mayBeProxys: boolean}>} how this cluster lets users sign in */
async function findWays() {
  const offer = await callOpenly('ui/api/sign-in').catch(() => ({}));
  const {issuer, sign_in: isOffered, others = []} = offer.issuers ? await callOpenly('oidc').catch(() => ({})) : {};
  const issuers = isOffered ? [{name: '', issuer}, ...others] : others;
  // If the peer itself asks for nothing, the refusal may be a proxy's.
  const mayBeProxys = !offer.required && !offer.passwords && !offer.tokens && !offer.issuers;
  const takesTokens = offer.tokens || (issuers.length === 0 && (offer.issuers || !offer.passwords));
  return {ways: [(offer.passwords || mayBeProxys) && 'password', takesTokens && 'token'].filter(Boolean), issuers, mayBeProxys};
}

/**
 * Asks for credentials. The page behind the dialog stays as it is, so that nothing is lost when a session ends.
 * @param {boolean} hasEnded whether the user was signed in
 * @returns {Promise<void>} when the user has signed in, in this tab or another
 */
export async function askForCredentials(hasEnded) {
  // The cluster's first token switches authentication on, and must not be covered before it has been copied.
  const firstToken = document.querySelector('dialog.first-token[open]');
  firstToken && await new Promise((resolve) => firstToken.addEventListener('close', resolve));

  const {ways, issuers, mayBeProxys} = await findWays();
  if (authorization()) {
    return;
  }
  const wrong = h('p', {class: 'wrong break', role: 'alert'}, issuerFailure);
  issuerFailure = '';
  const attempt = async (control, step) => {
    control.disabled = true;
    wrong.textContent = '';
    const succeeded = await step().then(() => true, (error) => {
      wrong.textContent = sentence(error.message.replace(/^unauthorized: /, ''));
    });
    control.disabled = false;
    return succeeded;
  };
  const fields = h('div', {class: 'options'});
  const issuerButtons = issuers.map((one) => button(`Sign in with ${one.name || new URL(one.issuer).host}`, {
    kind: ways.length === 0 && 'primary', onclick: (event) => attempt(event.currentTarget, () => leaveForIssuer(one)),
  }));

  let usesToken = (ways.includes(signInMethod()) ? signInMethod() : ways[0]) === 'token';
  const other = button('', {kind: 'quiet', onclick: () => {
    usesToken = !usesToken;
    wrong.textContent = '';
    showFields();
  }});
  const showFields = () => {
    show(fields, usesToken
      ? h('label', null, 'Token', h('input', {name: 'token', type: 'password', required: true, autocomplete: 'off'}))
      : [
        h('label', null, 'Name', h('input', {name: 'name', required: true, autocomplete: 'username', value: signInMethod() === 'password' ? user() : ''})),
        h('label', null, 'Password', h('input', {name: 'password', type: 'password', required: true, autocomplete: 'current-password'})),
      ]);
    other.querySelector('span').textContent = usesToken ? 'Use a name and password' : 'Use a token';
    fields.querySelector('input').focus();
  };

  const submit = button('Sign in', {kind: 'primary', type: 'submit'});
  const form = h('form', null,
      h('img', {src: new URL('icon.svg', import.meta.url), alt: '', width: 44, height: 44}),
      h('h1', null, hasEnded ? 'Your session has ended' : 'Sign in to this cluster'),
      issuerButtons, ways.length > 0 && fields, wrong, ways.length > 0 && submit, ways.length > 1 && other,
      !mayBeProxys && h('p', {class: 'quiet'}, 'Or open the link that ', h('code', null, 'ipfs-cluster-ctl console'), ' prints.'));
  const box = h('dialog', {class: 'signin', 'aria-label': 'Sign in', oncancel: (event) => event.preventDefault()}, form);
  // A second Escape closes a dialog in any case, and all requests wait for this one.
  box.addEventListener('close', () => box.isConnected && box.showModal());
  document.body.append(box);
  box.showModal();
  showFields();
  const done = new AbortController();
  whenChangedElsewhere(() => authorization() && done.abort(), done.signal);
  form.addEventListener('submit', async (event) => {
    event.preventDefault();
    const {token, name, password} = Object.fromEntries(new FormData(form));
    await attempt(submit, () => usesToken ? enterWithToken(token.trim()) : enter(name, password, mayBeProxys)) && done.abort();
  });
  await new Promise((resolve) => done.signal.addEventListener('abort', resolve));
  box.remove();
}
