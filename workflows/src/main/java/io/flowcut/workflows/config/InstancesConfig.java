package io.flowcut.workflows.config;

import io.flowcut.workflows.config.Settings.Section;
import io.flowcut.workflows.config.Settings.Setting;
import io.flowcut.workflows.upgrade.Added;
import io.flowcut.workflows.upgrade.Strict;
import java.util.Locale;

/** How the default method finds the instances of a shot. */
@Section("instances")
public record InstancesConfig(
        @Setting("whether objects that stand still throughout a shot, such as spectators and parked cars, are left out")
        boolean movingOnly,

        @Setting(
                value = "a part of the default method that is switched off, for an ablation (docs/method.md)",
                oneOf = "none",
                orConstantOf = Part.class)
        String without,

        @Setting("whether to skip the instance network, which otherwise adds objects where they are small or many")
        @Added
        boolean coarseOnly)
        implements Strict {
    public static final InstancesConfig DEFAULT = new InstancesConfig(false, "none");

    public InstancesConfig(boolean movingOnly, String without) {
        this(movingOnly, without, false);
    }

    /** The parts that can be switched off: three stages of the foreground, and the five terms of the instance affinity. */
    public enum Part {
        GRAPH,
        BACKGROUND,
        FUSION,
        RIGIDITY,
        APPEARANCE,
        SEPARATION,
        BREVITY,
        SPEED;

        /** Its value in {@code instances.without}. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public boolean uses(Part part) {
        return !without.equals(part.label());
    }
}
