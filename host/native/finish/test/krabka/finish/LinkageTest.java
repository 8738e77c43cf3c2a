package krabka.finish;

import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.Test;

/** Kafka's exceptions change their superclasses, so a catch of several types can fail Java's verifier. */
public final class LinkageTest {
    @Test
    public void everyClassLoadsWithTheOldestKafka() throws IOException, URISyntaxException, ClassNotFoundException {
        Path path = Paths.get(Main.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        List<Class<?>> loaded = new ArrayList<>();
        try (ZipFile jar = new ZipFile(path.toFile())) {
            for (ZipEntry entry : Collections.list(jar.entries())) {
                loaded.add(Class.forName(entry.getName().replace(".class", "").replace('/', '.')));
            }
        }
        assertTrue(loaded.contains(GroupCatalog.class));
    }
}
