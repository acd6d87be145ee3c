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
package org.pinion.api.common;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Media types by name and by content. */
class MediaTypesTest {
    @ParameterizedTest
    @CsvSource({
        "a.html,text/html",
        "a.svg,image/svg+xml",
        "A.JPG,image/jpeg",
        "a.m3u8,application/vnd.apple.mpegurl",
        "a.vtt,text/vtt; charset=utf-8",
        "a.ts,video/mp2t",
        "a.mkv,video/x-matroska",
        "a.mp4,video/mp4",
        "a.mp3,audio/mpeg",
        "a.ogg,audio/ogg",
        "a.wav,audio/wav",
        "a.ico,image/vnd.microsoft.icon",
        "a.js,text/javascript; charset=utf-8",
        "a.mjs,text/javascript; charset=utf-8",
        "a.md,text/markdown; charset=utf-8",
        "a.xml,text/xml; charset=utf-8",
        "a.json,application/json",
        "a.webmanifest,application/manifest+json",
        "a.tar.gz,application/gzip",
        "a.docx,application/vnd.openxmlformats-officedocument.wordprocessingml.document",
        "html,",
        "a.unheard-of,"
    })
    void theExtensionNamesTheType(String name, String type) {
        assertThat(MediaTypes.ofName(name)).isEqualTo(type);
    }

    /** A tilde stands for a zero byte. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "<!DOCTYPE html>|text/html",
                "' <p>text'|text/html",
                "<H1 id=a>|text/html",
                "<script>|text/html",
                "<!-- a comment -->|text/html",
                "\357\273\277<body>|text/html",
                "<html><svg >|text/html",
                "<paper>|text/plain; charset=utf-8",
                "<svg xmlns='x'/>|image/svg+xml",
                "<?xml version='1.0'?><svg xmlns='x'/>|image/svg+xml",
                "<?xml version='1.0'?><a/>|text/xml; charset=utf-8",
                "'#EXTM3U'|application/vnd.apple.mpegurl",
                "WEBVTT|text/vtt",
                "%PDF-1.7|application/pdf",
                "~~~~ftypisom|video/mp4",
                "RIFF~~~~WEBPVP8|image/webp",
                "ID3\4~ tag|audio/mpeg",
                "BM~~~~~~~~~~~~(~~~|image/bmp",
                "BMW makes cars|text/plain; charset=utf-8",
                "ID3 tags name songs|text/plain; charset=utf-8",
                "OTTO sells furniture|text/plain; charset=utf-8",
                "{\"a\":1}|application/json",
                "{a}|text/plain; charset=utf-8",
                "{\"a\":|text/plain; charset=utf-8",
                "caf\351 noir|text/plain; charset=iso-8859-1",
                "a~b|application/octet-stream",
                "''|text/plain",
                "hello|text/plain; charset=utf-8"
            })
    void theContentShowsTheType(String content, String type) {
        assertThat(ContentSniffer.typeOf(content.replace('~', '\0').getBytes(ISO_8859_1), true))
                .isEqualTo(type);
    }

    @ParameterizedTest
    @ValueSource(strings = {"[1,2,", "[1,fal", "[\"caf\303", "{\"a\""})
    void theHeadOfLongerJsonMayEndAnywhere(String head) {
        assertThat(ContentSniffer.typeOf(head.getBytes(ISO_8859_1), false)).isEqualTo("application/json");
    }
}
