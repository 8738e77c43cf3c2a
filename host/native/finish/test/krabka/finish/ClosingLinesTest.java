package krabka.finish;

import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;

/** The last line must not advise removing a kit before it has named the saved records. */
public final class ClosingLinesTest {
    @Rule
    public final TemporaryFolder folder = new TemporaryFolder();

    @Test
    public void namesSavedRecordsBeforeItAdvisesRemovingTheKit() throws IOException {
        folder.newFile("details.txt");
        assertFalse(ClosingLines.finished(folder.getRoot().toPath()).contains("saved"));
        folder.newFile("pay-0-20.jsonl");
        folder.newFile("pay-1-5.jsonl.partial");
        String line = ClosingLines.finished(folder.getRoot().toPath());
        assertTrue(line, line.matches(".*pay-0-20.jsonl.*pay-1-5.jsonl.partial.*remove all copies.*"));
        assertFalse(line, line.contains("details.txt"));
    }
}
