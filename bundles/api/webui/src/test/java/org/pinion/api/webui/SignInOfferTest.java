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
package org.pinion.api.webui;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.spi.http.AccessSettings.Authentication.AUTO;
import static org.pinion.spi.http.AccessSettings.Authentication.NONE;
import static org.pinion.spi.http.AccessSettings.Authentication.REQUIRED;

import java.util.List;
import org.junit.jupiter.api.Test;

class SignInOfferTest {
    @Test
    void anOpenApiOffersNothing() {
        SignInOffer nothing = new SignInOffer(false, false, false, false);

        assertThat(SignInOffer.of(AUTO, false, List.of(), false)).isEqualTo(nothing);
        assertThat(SignInOffer.of(NONE, false, List.of("tokens", "oidc"), false))
                .isEqualTo(nothing);
    }

    @Test
    void onlyWhatIsInUseIsOffered() {
        assertThat(SignInOffer.of(NONE, true, List.of(), false)).isEqualTo(new SignInOffer(true, true, false, false));
        assertThat(SignInOffer.of(AUTO, false, List.of("tokens"), false))
                .isEqualTo(new SignInOffer(true, false, true, false));
        assertThat(SignInOffer.of(AUTO, false, List.of("oidc"), false))
                .isEqualTo(new SignInOffer(true, false, false, true));
        assertThat(SignInOffer.of(REQUIRED, false, List.of(), false))
                .isEqualTo(new SignInOffer(true, false, false, false));
    }

    @Test
    void noSignInIsDemandedWhereAProxyMayIdentifyTheUser() {
        assertThat(SignInOffer.of(AUTO, true, List.of(), true).required()).isFalse();
        assertThat(SignInOffer.of(AUTO, false, List.of("tokens", "proxy-header"), false)
                        .required())
                .isFalse();
    }
}
