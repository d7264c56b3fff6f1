package io.flowcut.workflows.config;

import io.flowcut.workflows.config.Settings.Section;
import io.flowcut.workflows.config.Settings.Setting;
import io.flowcut.workflows.error.FlowCutException;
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

        @Setting(
                "whether to skip the instance network, which otherwise finds small objects, and separates those of crowds")
        @Added
        boolean coarseOnly,

        @Setting("whether tiled inference tracks objects of all sizes in every shot, even if the sample frames"
                + " show no crowd")
        @Added
        boolean alwaysTiled)
        implements Strict {
    public static final InstancesConfig DEFAULT = new InstancesConfig(false, "none", false, false);

    public InstancesConfig {
        if (coarseOnly && alwaysTiled) {
            throw FlowCutException.config("instances.alwaysTiled: cannot be combined with instances.coarseOnly");
        }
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

    /** The settings in the keys of motion's objects, so that forcing the instance network reuses them. */
    public InstancesConfig ofMotion() {
        return new InstancesConfig(movingOnly, without, coarseOnly, /* alwaysTiled= */ false);
    }

    public boolean uses(Part part) {
        return !without.equals(part.label());
    }
}
