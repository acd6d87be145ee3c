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
package org.pinion.api.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.buckets.api.LifecycleRule;
import org.pinion.buckets.api.PublicGrant;

/** Bucket policies, lifecycle rules and the policies of forms. JSON is written with single quotes. */
class PoliciesTest {
    private static final String READING =
            "{'Statement':{'Effect':'Allow','Principal':'*','Action':'s3:GetObject','Resource':'arn:aws:s3:::b/img/*'}}";
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

    private static byte[] json(String text) {
        return text.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void aPolicyOpensNoListingUnlessItSaysSo() {
        assertThat(BucketPolicy.parse(json(READING), "b"))
                .containsExactly(new PublicGrant("img/", true, false, PublicGrant.Origin.POLICY));
    }

    @Test
    void describedGrantsAreReadBack() {
        List<PublicGrant> grants = List.of(
                new PublicGrant("", false, true, PublicGrant.Origin.POLICY),
                new PublicGrant("a \"b\"/", true, true, PublicGrant.Origin.POLICY),
                new PublicGrant("c", true, false, PublicGrant.Origin.POLICY));
        assertThat(BucketPolicy.parse(BucketPolicy.describe(grants, "b"), "b")).isEqualTo(grants);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            Allow | Deny
            'Principal':'*' | 'Principal':{'AWS':'arn:aws:iam::1:root'}
            Principal | NotPrincipal
            s3:GetObject | s3:*
            's3:GetObject' | ['s3:GetObject','s3:PutObject']
            img/* | img/*.jpg
            img/* | img/a.jpg
            b/img/* | b
            s3:GetObject | s3:ListBucket
            img/* | im?/*
            img/* | ${aws:username}/*
            :::b/ | :::other/
            'Effect' | 'Condition':{'IpAddress':{'aws:SourceIp':'192.0.2.0/24'}},'Effect'
            'Action':'s3:GetObject' | 'Action':'s3:ListBucket','Condition':{'StringNotEquals':{'s3:prefix':'a'}}
            {'Statement' | ['Statement'
            """)
    void anyOtherPolicyIsRefused(String part, String replacement) {
        assertThatThrownBy(() -> BucketPolicy.parse(json(READING.replace(part, replacement)), "b"))
                .isInstanceOf(S3Exception.class);
    }

    private static List<LifecycleRule> rules(String rule) {
        return LifecycleXml.parse(LifecycleXml.withIds(XmlElement.parse(
                json("<LifecycleConfiguration><Rule><Status>Enabled</Status>" + rule
                        + "</Rule></LifecycleConfiguration>"),
                LifecycleXml.ROOT)));
    }

    @Test
    void aLifecycleRuleKeepsAllItsFilters() {
        List<LifecycleRule> rules = rules(
                "<Filter><And><Prefix>tmp/</Prefix><Tag><Key>a</Key><Value>b</Value></Tag>"
                        + "<ObjectSizeGreaterThan>5</ObjectSizeGreaterThan></And></Filter><Expiration><Days>3</Days></Expiration>");
        assertThat(rules)
                .containsExactly(new LifecycleRule("unnamed-1", true, "tmp/", Map.of("a", "b"), 5, -1, 3, null, 0));
        byte[] described = LifecycleXml.describe(rules).finish().getBytes(StandardCharsets.UTF_8);
        assertThat(LifecycleXml.parse(XmlElement.parse(described, LifecycleXml.ROOT)))
                .isEqualTo(rules);
        assertThat(rules("<Prefix>old/</Prefix><Filter><Prefix/></Filter><Expiration><Days>1</Days></Expiration>")
                        .get(0)
                        .prefix())
                .isEqualTo("old/");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "<Filter><Suffix>.tmp</Suffix></Filter><Expiration><Days>1</Days></Expiration>",
                "<Filter><And><And><Prefix>a</Prefix></And></And></Filter><Expiration><Days>1</Days></Expiration>",
                "<Prefix>a</Prefix><Filter><Prefix>b</Prefix></Filter><Expiration><Days>1</Days></Expiration>",
                "<Expiration><Days>0</Days></Expiration>",
                "<Expiration><Date>2030-01-01T12:00:00Z</Date></Expiration>",
                "<Filter/>"
            })
    void aLifecycleRuleThatCouldDeleteTooMuchIsRefused(String rule) {
        assertThatThrownBy(() -> rules(rule)).isInstanceOf(S3Exception.class);
    }

    private static FormPolicy form(Instant now, String... changes) {
        Map<String, String> fields =
                new HashMap<>(Map.of("bucket", "b", "key", "up/a.png", "content-type", "image/png"));
        fields.put(
                "policy",
                Base64.getEncoder()
                        .encodeToString(
                                json(
                                        "{'expiration':'2030-01-01T00:00:01.000Z','conditions':[{'bucket':'b'},"
                                                + "['starts-with','$key','up/'],['starts-with','$Content-Type','image/'],['content-length-range',1,10]]}")));
        for (int i = 0; i < changes.length; i += 2) {
            fields.put(changes[i], changes[i + 1]);
        }
        return FormPolicy.check(fields, now);
    }

    @Test
    void aFormAllowsOnlyWhatItsPolicyNames() {
        assertThat(form(NOW, "x-ignore-me", "1")).isEqualTo(new FormPolicy(1, 10));
        assertThatThrownBy(() -> form(NOW.plusSeconds(1))).hasMessageContaining("expired");
        assertThatThrownBy(() -> form(NOW, "key", "other/a.png")).hasMessageContaining("the field key");
        assertThatThrownBy(() -> form(NOW, "bucket", "c")).hasMessageContaining("the field bucket");
        assertThatThrownBy(() -> form(NOW, "content-type", "image/png, text/html"))
                .hasMessageContaining("content-type");
        assertThatThrownBy(() -> form(NOW, "acl", "public-read"))
                .hasMessageContaining("no condition for the fields [acl]");
        assertThatThrownBy(() -> form(NOW).checkLength(11, false)).hasMessageContaining("10 bytes");
        assertThatThrownBy(() -> form(NOW).checkLength(0, true)).hasMessageContaining("requires 1");
    }
}
