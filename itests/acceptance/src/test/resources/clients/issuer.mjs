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

// An OpenID Connect issuer on loopback with Keycloak's nested roles. Arguments: its port, and the console's URL.
// Each start has a new signing key. Its own sign-in page replaces oidc-provider's, which loads a font from the internet.

import {generateKeyPairSync, randomUUID} from 'node:crypto';
import {createServer} from 'node:http';
import Provider from 'oidc-provider';

const [port, redirect] = process.argv.slice(2);
const ROLES = {ada: ['offline', 'staff'], guest: []};
const RESOURCE = 'urn:pinion';
const key = generateKeyPairSync('rsa', {modulusLength: 2048}).privateKey.export({format: 'jwk'});

const provider = new Provider(`http://localhost:${port}`, {
  clients: [{client_id: 'console', client_secret: 'a secret+', redirect_uris: [redirect], grant_types: ['authorization_code', 'refresh_token']}],
  jwks: {keys: [{...key, kid: randomUUID()}]},
  cookies: {keys: [randomUUID()]},
  pkce: {required: () => true},
  issueRefreshToken: () => true,
  rotateRefreshToken: true,
  ttl: {AccessToken: 6},
  findAccount: (context, sub) => ({accountId: sub, claims: () => ({sub})}),
  extraTokenClaims: (context, token) => ({realm_access: {roles: ROLES[token.accountId]}}),
  features: {
    devInteractions: {enabled: false},
    resourceIndicators: {
      defaultResource: () => RESOURCE,
      useGrantedResource: () => true,
      getResourceServerInfo: () => ({scope: 'pins', audience: 'pinion', accessTokenFormat: 'jwt'}),
    },
  },
});
provider.on('grant.success', (context) => console.log(`granted ${context.oidc.params.grant_type}`));

const serve = provider.callback();
createServer(async (request, response) => {
  const url = new URL(request.url, provider.issuer);
  const accountId = url.searchParams.get('as');
  if (!url.pathname.startsWith('/interaction/')) {
    serve(request, response);
  } else if (!accountId) {
    response.setHeader('Content-Type', 'text/html');
    response.end(Object.keys(ROLES).map((name) => `<p><a href="?as=${name}">${name}</a>`).join(''));
  } else {
    const grant = new provider.Grant({accountId, clientId: 'console'});
    grant.addOIDCScope('openid profile email');
    grant.addResourceScope(RESOURCE, 'pins');
    await provider.interactionFinished(request, response, {login: {accountId}, consent: {grantId: await grant.save()}});
  }
}).listen(Number(port), '127.0.0.1', () => console.log('listening'));
