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
package org.pinion.cli.shell;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import org.apache.felix.gogo.runtime.CommandProcessorImpl;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Function;
import org.apache.felix.service.command.Process;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Fails when an upgrade of Gogo breaks the reflective access of {@link LastingChannel}, or makes it unnecessary. */
class LastingChannelTest {
    private final CommandProcessorImpl processor = new CommandProcessorImpl(null);
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final CommandSession session = processor.createSession(InputStream.nullInputStream(), output, output);

    @AfterEach
    void stop() {
        processor.stop();
    }

    private String outputAfterAnInterruptedCommand() throws Exception {
        session.put("interrupted", print("first", true));
        session.put("next", print("second", false));
        session.execute("interrupted");
        session.execute("next");
        return output.toString(UTF_8);
    }

    private static Function print(String text, boolean interrupted) {
        return (session, arguments) -> {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
            PrintStream out = Process.Utils.current().out();
            out.print(text);
            out.flush();
            return Thread.interrupted();
        };
    }

    @Test
    void outputSurvivesAnInterrupt() throws Exception {
        LastingChannel.install(session, output);

        assertThat(outputAfterAnInterruptedCommand()).contains("second");
    }

    @Test
    void gogoAloneStillLosesTheOutput() throws Exception {
        assertThat(outputAfterAnInterruptedCommand()).doesNotContain("second");
    }
}
