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
package org.pinion.cli.ctl;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The words that people try for a command, often because aws, ipfs or mc has them. They only lead to suggestions. */
final class Synonyms {
    /** Whole command lines. Each row has the spellings, and the lines that do their job. */
    static final Map<String, List<String>> LINES = table("""
            upload, put, store, push, s3 put, put object, files write, block put, dag put = add
            download, pull, fetch, s3 get, get object = get
            cp, copy, mirror, s3 cp, s3 sync, files cp = add, get
            read, print, head, files read, block get = cat
            list, dir, tree, find, search, files ls, files list = pin ls, ls
            rm, remove, delete, del, unpin, files rm = pin rm
            rename, mv = pin set --name
            undo, undelete, restore = trash restore
            stat, files stat = status
            mb, s3 mb, make bucket = buckets create
            rb, s3 rb = buckets rm
            s3 ls, s3 list, list objects = buckets ls, buckets show
            presign, s3 presign, link, share download, links add, links create, share add, share create = share
            unshare = share rm
            anonymous, anonymous set = buckets set --public
            deploy, name publish, names publish, names add, names create = publish
            unpublish = names rm
            follow, subscribe, pin follow = follows add
            following, pin following = follows ls
            unfollow, unsubscribe, pin unfollow = follows rm
            dag export = get --car
            dag import = add --format car
            swarm peers = peers ls
            swarm connect, peers add, peers create, peers join = peers invite
            repo gc, gc run, gc start, prune = ipfs gc
            repo stat, du, df, space = usage ls, usage total
            repo verify, fsck, verify = scrub start
            stats bw = health bandwidth
            info, stats, dashboard, cluster status, cluster info = overview
            doctor, problems, errors = health cluster, failures ls
            configure, alias set, signin, sign in, auth, auth login = login
            signout, sign out, auth logout = logout
            config ls, config list, config show = config get
            expose, tls, https = remote open
            """);

    /** Lines for the program that runs a peer. */
    static final Map<String, List<String>> SERVICE = table("""
            init, setup = init --private
            daemon, start, serve, server, run = daemon
            join = init --join INVITATION
            shell = shell
            """);

    /** Nouns in the singular, and the groups that they may mean. */
    static final Map<String, List<String>> NOUNS = table("""
            site, website, ipns = names
            link = share
            key = access-keys, tokens, names
            accesskey, svcacct = access-keys
            credential = tokens, access-keys
            node, member, server, host, machine = peers
            log, event = audit
            file, object, cid, allocation = pin
            subscription = follows
            setting, configuration, policy = config
            account = users
            alias, profile = contexts
            invite = invitations
            drive, volume = disks
            block, blocklist, blacklist = denylist
            failed = failures
            bundle, extension = plugins
            task = jobs
            """);

    /** Verbs, and the verbs of a group that they may mean, the best first. */
    static final Map<String, List<String>> VERBS = table("""
            ls, list, all = ls, status, get
            rm, remove, delete, del, drop, revoke, unpin, uninstall, rb = rm
            add, create, new, make, put, install, generate, gen, mb = add, create
            show, get, info, describe, stat, status, inspect, view = show, status, get, ls
            set, update, edit, change = set
            start, run, enable, on = start, setup, open, resume
            stop, cancel, disable, off = stop, close, pause
            history, versions, log = history
            rollback, undo, revert = rollback, restore
            empty, purge, clear = empty
            cert, ca = certificate
            """);

    private Synonyms() {}

    private static Map<String, List<String>> table(String rows) {
        Map<String, List<String>> table = new HashMap<>();
        for (String row : rows.lines().toList()) {
            String[] sides = row.split(" = ", 2);
            for (String word : sides[0].split(", ", -1)) {
                table.put(word, List.of(sides[1].split(", ", -1)));
            }
        }
        return Map.copyOf(table);
    }
}
