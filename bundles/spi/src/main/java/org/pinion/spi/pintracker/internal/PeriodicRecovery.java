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
package org.pinion.spi.pintracker.internal;

import org.pinion.spi.PinInfo;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.pintracker.PinErrors;
import org.pinion.spi.pintracker.PinTracker;

/**
 * A {@link PinTracker} that also implements this tells the recovery at every {@code pin_recover_interval} from one that
 * an operator asks for. For other trackers the cluster calls {@link PinTracker#recoverAll} in both cases.
 */
public interface PeriodicRecovery {
    /**
     * As {@link PinTracker#recoverAll}, but leaves out pins whose error {@link PinErrors#isPermanent is permanent}. Any
     * thread; may block.
     */
    Cursor<PinInfo> recoverRetryable();
}
