package io.flowcut.activities.base.natives;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UserCacheTest {
    @TempDir
    Path folder;

    private String in(String name) {
        return folder.resolve(name).toString();
    }

    private Path find(Map<String, String> environment) {
        return UserCache.find(environment, in("account"), folder);
    }

    @Test
    void theVariablesComeBeforeTheAccount() {
        assertThat(find(Map.of("HOME", in("home"), "XDG_CACHE_HOME", in("xdg"))))
                .hasToString(in("xdg/flowcut"));
        assertThat(find(Map.of("HOME", in("home"), "XDG_CACHE_HOME", ""))).hasToString(in("home/.cache/flowcut"));
        assertThat(find(Map.of("HOME", ""))).hasToString(in("account/.cache/flowcut"));
    }

    @Test
    void aHomeThatCannotBeWrittenIsPassedOver() throws IOException {
        Files.createFile(folder.resolve("file"));
        assertThat(find(Map.of("HOME", in("file")))).hasToString(in("account/.cache/flowcut"));
    }

    @Test
    void aUserWithoutAnyHomeGetsATemporaryFolderThatMustBePrivate() throws IOException {
        Path cache = UserCache.find(Map.of(), "?", folder);
        assertThat(cache).hasParent(folder).isEqualTo(UserCache.find(Map.of(), "?", folder));

        Files.setPosixFilePermissions(cache, PosixFilePermissions.fromString("rwxrwxrwx"));
        assertThatThrownBy(() -> UserCache.find(Map.of(), "?", folder))
                .hasMessageContainingAll("is not private", "set HOME or XDG_CACHE_HOME");
    }
}
