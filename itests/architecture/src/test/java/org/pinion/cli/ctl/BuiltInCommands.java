package org.pinion.cli.ctl;

import java.util.List;
import org.pinion.client.catalogue.Command;

/** Opens the commands of ctl to tests in other packages. */
public final class BuiltInCommands {
    private BuiltInCommands() {}

    /** Those of the catalogue, and those that only ctl has. */
    public static List<Command<?>> all() {
        return new Commands(null).all();
    }
}
