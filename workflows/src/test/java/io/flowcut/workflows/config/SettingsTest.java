package io.flowcut.workflows.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.flowcut.workflows.config.Settings.Section;
import io.flowcut.workflows.config.Settings.Setting;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.upgrade.AddedFields;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingsTest {
    private interface Check {
        void of(Record section, RecordComponent key, Setting setting) throws ReflectiveOperationException;
    }

    private static void forEachSetting(Check check) throws ReflectiveOperationException {
        for (Record holder : List.of(PipelineConfig.DEFAULT, TrainingConfig.DEFAULT)) {
            for (RecordComponent component : holder.getClass().getRecordComponents()) {
                Record section = (Record) AddedFields.value(component, holder);
                for (RecordComponent key : section.getClass().getRecordComponents()) {
                    if (key.isAnnotationPresent(Setting.class)) {
                        check.of(section, key, key.getAnnotation(Setting.class));
                    }
                }
            }
        }
    }

    @Test
    void everySettingIsDescribedAndTakesWhatItAllowsAndNothingElse() throws ReflectiveOperationException {
        forEachSetting((section, key, setting) -> {
            assertThat(setting.value()).as(key.getName()).isNotEmpty();
            for (Object value : values(key.getType(), setting, 0)) {
                Record limit = with(section, key, value);
                assertThatCode(() -> Settings.check(limit)).doesNotThrowAnyException();
            }
            for (Object value : values(key.getType(), setting, 1)) {
                Record outside = with(section, key, value);
                assertThatExceptionOfType(FlowCutException.class)
                        .isThrownBy(() -> Settings.check(outside))
                        .withMessage("%s.%s: %s is not allowed; allowed: %s"
                                .formatted(
                                        section.getClass()
                                                .getAnnotation(Section.class)
                                                .value(),
                                        key.getName(),
                                        value,
                                        Settings.allowed(setting)))
                        .satisfies(e -> assertThat(e.type()).isEqualTo(ErrorType.CONFIG));
            }
        });
    }

    /** The limits of a setting, or the values next to them. */
    private static List<Object> values(Class<?> type, Setting setting, int outside) {
        List<Object> values = new ArrayList<>();
        if (type == int.class) {
            values.add((int) setting.min() - outside);
            values.add((int) setting.max() + outside);
        } else if (type == double.class) {
            values.add(outside == 0 ? setting.min() : Math.nextDown(setting.min()));
            values.add(outside == 0 ? setting.max() : Math.nextUp(setting.max()));
            if (outside > 0) {
                values.add(Double.NaN);
            }
        } else if (type == String.class
                && outside > 0
                && !Settings.allowed(setting).isEmpty()) {
            // Times, areas and class lists have parsers and tests of their own.
            values.add("something else");
        }
        return values;
    }

    @ParameterizedTest
    @CsvSource({
        "480x480, true",
        "480x848, true",
        "fit360, true",
        "0x480, false",
        "480, false",
        "480x, false",
        "a, false"
    })
    void readsSizesOfFeatures(String size, boolean allowed) {
        FeaturesConfig config = new FeaturesConfig("dino-vits8", size, /* flowImage= */ false);
        if (allowed) {
            Settings.check(config);
        } else {
            assertThatExceptionOfType(FlowCutException.class)
                    .isThrownBy(() -> Settings.check(config))
                    .withMessageStartingWith("features.size: " + size + " is not allowed");
        }
    }

    private static Record with(Record section, RecordComponent changed, Object value)
            throws ReflectiveOperationException {
        RecordComponent[] keys = section.getClass().getRecordComponents();
        Class<?>[] types = new Class<?>[keys.length];
        Object[] values = new Object[keys.length];
        for (int i = 0; i < keys.length; i++) {
            types[i] = keys[i].getType();
            values[i] = keys[i].getName().equals(changed.getName()) ? value : AddedFields.value(keys[i], section);
        }
        return section.getClass().getDeclaredConstructor(types).newInstance(values);
    }
}
