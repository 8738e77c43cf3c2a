package krabka.finish;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.util.Collections;
import java.util.OptionalLong;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.Test;

/** When a transaction counts as saved or as hanging, and how its records are written. */
public final class TransactionTest {
    private static final TopicPartition PARTITION = new TopicPartition("t", 0);
    private static final Transaction OPEN = new Transaction(PARTITION, 9, 6, 10);

    private static TransactionDescription ongoing(long producerId, String topic) {
        return new TransactionDescription(1, TransactionState.ONGOING, producerId, 0, 60_000, OptionalLong.empty(),
                Collections.singleton(new TopicPartition(topic, 0)));
    }

    @Test
    public void isSavedOnlyWithItsFirstAndLastRecord() {
        assertTrue(OPEN.isCoveredBy(6, 10, 12));
        assertFalse(OPEN.isCoveredBy(7, 10, 12));
        assertFalse(OPEN.isCoveredBy(6, 9, 12));
        Transaction unbounded = new Transaction(PARTITION, 9, 6, Transaction.UNKNOWN_END);
        assertFalse(unbounded.isCoveredBy(6, 10, 12));
        assertTrue(unbounded.isCoveredBy(6, 11, 12));
    }

    @Test
    public void hangsUnlessItsCoordinatorKnowsThePartition() {
        assertTrue(OPEN.willBeEndedBy(ongoing(9, "t")));
        assertFalse(OPEN.willBeEndedBy(ongoing(9, "other")));
        assertFalse(OPEN.willBeEndedBy(ongoing(8, "t")));
    }

    @Test
    public void keepsExactBytesAndNulls() {
        ConsumerRecord<byte[], byte[]> record = new ConsumerRecord<>("t", 0, 6, null, new byte[] {-1, 0, 10});
        record.headers().add("a\"\\\n", null).add("", new byte[0]);
        assertEquals("{'offset':6,'timestamp':-1,'key':null,'value':'/wAK','headers':"
                + "[{'key':'a\\'\\\\\\u000a','value':null},{'key':'','value':''}]}",
                RecordArchive.toJson(record).replace('"', '\''));
    }

    @Test
    public void aLaterRunReadsAnOpenTransactionFromTheJournal() {
        Transaction open = new Transaction(new TopicPartition("pay-1", 2), 1000, 12, 14);
        assertTrue(Transaction.fromOpenEvent(open.openEvent()).get().toString().equals(open.toString()));
        assertFalse(Transaction.fromOpenEvent("saved pay-1-2-12").isPresent());
        assertFalse(Transaction.fromOpenEvent("open pay-1 2").isPresent());
    }

    @Test
    public void blocksOnlyLaterRecordsOfItsPartition() {
        Transaction open = new Transaction(new TopicPartition("pay", 0), 1, 12, 14);
        assertTrue(open.blocks(new Transaction(open.partition, 2, 13, 13)));
        assertFalse(open.blocks(new Transaction(open.partition, 2, 11, 13)));
        assertFalse(open.blocks(new Transaction(new TopicPartition("pay", 1), 2, 13, 13)));
    }
}
