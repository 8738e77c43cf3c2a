import java.io.BufferedReader;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.CreateTopicsResponse;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;

/**
 * Reads and writes one partition on one broker, which must be its leader. It sends the requests of
 * a consumer and a producer, but never tries again, so that a refusal is known at once.
 *
 * Each line of standard input is a call in JSON, and gets one line on standard output:
 * {"values": […]}, with "error" if the call ended early. The program ends when standard input ends.
 */
public final class Probe {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int PATIENCE_MILLISECONDS = 10_000;

    private final Socket socket;
    private final String topic;
    private final int partition;

    private Probe(Socket socket, JsonNode call) {
        this.socket = socket;
        topic = call.get("topic").textValue();
        partition = call.get("partition").intValue();
    }

    public static void main(String[] arguments) throws Exception {
        PrintStream answers = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        BufferedReader calls = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = calls.readLine(); line != null; line = calls.readLine()) {
            answers.println(JSON.writeValueAsString(answer(JSON.readTree(line))));
        }
    }

    private static Map<String, Object> answer(JsonNode call) {
        List<String> values = new ArrayList<>();
        Map<String, Object> answer = new HashMap<>(Map.of("values", values));
        try (Socket socket = new Socket("127.0.0.1", call.get("port").intValue())) {
            socket.setSoTimeout(PATIENCE_MILLISECONDS);
            Probe probe = new Probe(socket, call);
            if (call.has("write")) {
                probe.write(call.get("write").textValue());
            } else if (call.has("create")) {
                probe.validateCreation();
            } else if (call.has("committed")) {
                probe.readCommitted(values);
            } else {
                probe.read(values);
            }
        } catch (Exception error) {
            answer.put("error", error.getClass().getSimpleName());
        }
        return answer;
    }

    /** Reads from the earliest offset, until a fetch brings nothing new. */
    private void read(List<String> values) throws IOException {
        long position = earliest();
        for (long before = -1; position > before;) {
            before = position;
            for (var batch : FetchResponse.recordsOrFail(fetch(position, false)).batches()) {
                batch.ensureValid();
                for (var record : batch) {
                    if (record.offset() >= position && !batch.isControlBatch()) {
                        values.add(StandardCharsets.UTF_8.decode(record.value()).toString());
                    }
                }
                position = Math.max(position, batch.nextOffset());
            }
        }
    }

    /** Lists the offsets of the records that a consumer with read_committed gets (CompletedFetch). */
    private void readCommitted(List<String> offsets) throws IOException {
        long position = earliest();
        for (long before = -1; position > before;) {
            before = position;
            var answer = fetch(position, true);
            var aborted = new ArrayList<>(Objects.requireNonNullElse(answer.abortedTransactions(), List.of()));
            Set<Long> aborting = new HashSet<>();
            for (var batch : FetchResponse.recordsOrFail(answer).batches()) {
                batch.ensureValid();
                aborted.stream().filter(txn -> txn.firstOffset() <= batch.lastOffset())
                    .forEach(txn -> aborting.add(txn.producerId()));
                aborted.removeIf(txn -> txn.firstOffset() <= batch.lastOffset());
                for (var record : batch) {
                    if (batch.isControlBatch()) {
                        if (ControlRecordType.parse(record.key()) == ControlRecordType.ABORT) {
                            aborting.remove(batch.producerId());
                        }
                    } else if (record.offset() >= position
                        && !(batch.isTransactional() && aborting.contains(batch.producerId()))) {
                        offsets.add(Long.toString(record.offset()));
                    }
                }
                position = Math.max(position, batch.nextOffset());
            }
        }
    }

    private long earliest() throws IOException {
        var asked = new ListOffsetsRequestData.ListOffsetsPartition()
            .setPartitionIndex(partition).setTimestamp(ListOffsetsRequest.EARLIEST_TIMESTAMP);
        var request = new ListOffsetsRequestData().setReplicaId(-1).setTopics(List.of(
            new ListOffsetsRequestData.ListOffsetsTopic().setName(topic).setPartitions(List.of(asked))));
        var answer = ((ListOffsetsResponse) send(request, 7)).topics().get(0).partitions().get(0);
        Errors.forCode(answer.errorCode()).maybeThrow();
        return answer.offset();
    }

    private FetchResponseData.PartitionData fetch(long offset, boolean committed) throws IOException {
        var asked = new FetchRequestData.FetchPartition()
            .setPartition(partition).setFetchOffset(offset).setPartitionMaxBytes(1 << 20);
        var request = new FetchRequestData().setIsolationLevel((byte) (committed ? 1 : 0)).setTopics(List.of(
            new FetchRequestData.FetchTopic().setTopic(topic).setPartitions(List.of(asked))));
        var answer = ((FetchResponse) send(request, 12)).data().responses().get(0).partitions().get(0);
        Errors.forCode(answer.errorCode()).maybeThrow();
        return answer;
    }

    private void write(String value) throws IOException {
        byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
        var records = MemoryRecords.withRecords(
            Compression.NONE, new SimpleRecord(System.currentTimeMillis(), bytes, bytes));
        var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(PATIENCE_MILLISECONDS / 2);
        request.topicData().add(new ProduceRequestData.TopicProduceData().setName(topic).setPartitionData(
            List.of(new ProduceRequestData.PartitionProduceData().setIndex(partition).setRecords(records))));
        var answer = ((ProduceResponse) send(request, 9)).data().responses().iterator().next();
        Errors.forCode(answer.partitionResponses().get(0).errorCode()).maybeThrow();
    }

    private void validateCreation() throws IOException {
        var request = new CreateTopicsRequestData().setValidateOnly(true).setTimeoutMs(PATIENCE_MILLISECONDS / 2);
        request.topics().add(new CreateTopicsRequestData.CreatableTopic()
            .setName(topic).setNumPartitions(1).setReplicationFactor((short) 1));
        var answer = ((CreateTopicsResponse) send(request, 7)).data().topics().iterator().next();
        Errors.forCode(answer.errorCode()).maybeThrow();
    }

    private AbstractResponse send(ApiMessage request, int version) throws IOException {
        var header = new RequestHeader(ApiKeys.forId(request.apiKey()), (short) version, "probe", 0);
        ByteBuffer bytes = RequestUtils.serialize(header.data(), header.headerVersion(), request, (short) version);
        socket.getOutputStream().write(
            ByteBuffer.allocate(4 + bytes.remaining()).putInt(bytes.remaining()).put(bytes).array());
        DataInputStream input = new DataInputStream(socket.getInputStream());
        return AbstractResponse.parseResponse(ByteBuffer.wrap(input.readNBytes(input.readInt())), header);
    }
}
