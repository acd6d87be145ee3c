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
package org.pinion.access.remote;

import java.util.List;
import org.osgi.framework.BundleContext;
import org.pinion.spi.access.internal.SealedValues;
import org.pinion.spi.access.internal.Sealer;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.SecretReplacement;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.table.Commits;

/** The parts of this bundle that exist once remote access is used. */
record RemoteModule(RemoteListeners listeners, RemoteMember member, RemoteCommands commands) {
    /** Works until the parts are closed. Never waits. */
    static RemoteModule start(BundleContext context, Parts parts, Executors executors, Job job) {
        RemoteTables tables = new RemoteTables(parts);
        Roster roster = new Roster(parts);
        AuthorityStore authorities = new AuthorityStore(tables, roster, parts, executors.clock());
        RemoteListeners listeners = new RemoteListeners(context, parts, job::wake);
        MemberCertificates certificates = new MemberCertificates(authorities, parts, executors.clock());
        RemoteMember member =
                new RemoteMember(tables, roster, authorities, certificates, listeners, parts, executors, job);
        MemberSurvey survey = new MemberSurvey(tables, roster, member, parts);
        parts.provide(SealedValues.class, authorities);
        parts.provide(SecretReplacement.class, new AuthorityReplacement(authorities, listeners, new Commits(parts)));
        parts.provide(ProblemSource.class, member);
        parts.of(Sealer.class).listen(job::retryNow);
        List.of(tables.authorities, tables.overrides, tables.addresses).forEach(rows -> rows.listen(key -> job.wake()));
        job.wake();
        return new RemoteModule(
                listeners,
                member,
                new RemoteCommands(tables, authorities, certificates, listeners, member, survey, roster, parts));
    }
}
