package io.flowcut.workflows.config;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.Settings.Section;
import io.flowcut.workflows.config.Settings.Setting;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.upgrade.Strict;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * How tracks get class names: by text, by example or by cluster. By default they get none.
 *
 * @param definitions the classes with their phrases or examples, which are read once when the job is submitted
 */
@Section("classes")
public record ClassesConfig(
        @Setting("the class names in the order of their ids, such as person,car,dog; or a file of classes: YAML,"
                + " text, CSV or JSON")
        String names,

        @Setting("classifies tracks by example instead of by text: a folder of CLASS/*.jpg, or an output folder"
                + " with manually classified tracks")
        String examples,

        @Setting(
                value = "groups the tracks into this many clusters by their appearance; 0 = no clusters",
                min = 0,
                max = 1000)
        int clusters,

        @Setting(
                value = "the model that classifies tracks by text: SigLIP 2, by its name in the model cache",
                form = Settings.Form.MODEL)
        String model,

        @Setting("when classifying by text: background phrases; a track that matches one of them best gets no class")
        String background,

        @Setting(
                value = "when classifying by example: minimum cosine similarity to an example for a track to"
                        + " get a class",
                min = -1,
                max = 1)
        double minSimilarity,

        @Setting("keeps the tracks that have no class, as \"object\"; otherwise they are left out")
        boolean keepUnnamed,

        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<ArtifactRef> definitions)
        implements Strict {

    /** What is meant as a file, whether it exists or not. Classes may well be called "e.coli" or "car/van". */
    private static final Pattern FILE = Pattern.compile(
            "(?is).*\\.(ya?ml|txt|text|names|labels|lst|list|[ct]sv|jsonl?|xml|xlsx?|ods|pbtxt|toml|data?)"
                    + "|(~|\\.{1,2}|s3:/|file:|[a-z]:)?[/\\\\]\\S.*"
                    + "|.*/(classes|labels|names|categories)|(.*/)?(classes|labels|names|categories|data)\\.\\w+");

    /** The last three background phrases catch real objects that are none of the classes: a class beats them only where it fits. */
    public static final ClassesConfig DEFAULT = new ClassesConfig(
            "",
            "",
            0,
            "siglip2-base-patch16-224",
            "smoke,water splash,water,sky,shadow,plant,wall,building,road,rock,fence,text,animal,vehicle,something",
            0.65,
            false,
            Optional.empty());

    public ClassesConfig {
        definitions = definitions == null ? Optional.empty() : definitions;
        if (!isFile(names)) {
            ClassNames.check(ClassNames.split(names), "classes.names");
        }
        if (clusters > 0 && !(names.isEmpty() && examples.isEmpty())) {
            throw FlowCutException.config("classes.clusters: cannot be combined with classes or examples");
        }
    }

    /** Whether a list of classes is written like the name of a file. */
    public static boolean isFile(String names) {
        return ClassNames.split(names).stream().anyMatch(FILE.asMatchPredicate());
    }

    /** The file that {@link #names} stands for, if it is written like one. */
    public Optional<String> file() {
        return Optional.of(names).filter(ClassesConfig::isFile);
    }

    /** Whether tracks are named at all. */
    public boolean enabled() {
        return !names.isEmpty() || !examples.isEmpty() || clusters > 0;
    }

    /** Whether {@link #model} names them. Otherwise the features that ship with FlowCut do, which are not worth a GPU. */
    public boolean byText() {
        return !names.isEmpty() && examples.isEmpty();
    }

    /**
     * These settings with the classes that were read. The path of a file that is not YAML is cut to its end. Only messages use it from
     * here on, but it is part of job ids.
     */
    public ClassesConfig with(ArtifactRef read) {
        String shown = isFile(names) && !names.matches("(?is).*\\.ya?ml")
                ? names.substring(Math.max(0, names.length() - 24)).replace(',', '_')
                : names;
        return new ClassesConfig(
                shown, examples, clusters, model, background, minSimilarity, keepUnnamed, Optional.of(read));
    }
}
