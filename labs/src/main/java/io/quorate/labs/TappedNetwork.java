package io.quorate.labs;

import io.quorate.common.check.Check;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network;
import io.quorate.common.env.NodeId;
import io.quorate.labs.timeline.Timeline;
import io.quorate.raftstore.internal.inspect.RaftMessage;
import io.quorate.region.api.RegionCall;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// The network of a simulated node, whose traffic passes a lab's [Tap] and its [Observer].
final class TappedNetwork implements Network {
    private final Env machine;
    private final NodeId self;
    private final Observer observer;
    private final Supplier<Tap> tap;

    /// By the name of their topic.
    private final Map<String, Receiver<Object>> receivers = new HashMap<>();

    TappedNetwork(Env machine, Observer observer, Supplier<Tap> tap) {
        this.machine = machine;
        this.self = machine.node();
        this.observer = observer;
        this.tap = tap;
    }

    @Override
    @SuppressWarnings("unchecked") // A tap keeps the types of requests and replies.
    public <Q, R> CallResult<R> call(
            NodeId to, Service<Q, R> service, Q request, long timeoutNanos) {
        Object guessed = tap.get().guess(self, unwrap(request));
        if (guessed != null) {
            return new CallResult.Answered<>((R) guessed);
        }
        CallResult<R> result = exchange(to, service, (Q) rewrite(request), timeoutNanos);
        Object reply =
                tap.get()
                        .interpret(
                                self,
                                service.name(),
                                unwrap(request),
                                result instanceof CallResult.Answered<R>(R answer) ? answer : null);
        return reply == null ? result : new CallResult.Answered<>((R) reply);
    }

    @Override
    public <Q, R> void serve(Service<Q, R> service, Handler<Q, R> handler) {
        machine.network()
                .serve(
                        service,
                        (from, request) -> {
                            Observer.Call call =
                                    new Observer.Call(from, self, service.name(), request);
                            observer.request(call, Timeline::arrived);
                            R reply = handler.handle(from, request);
                            observer.reply(call, reply, Timeline::sent);
                            return reply;
                        });
    }

    @Override
    @SuppressWarnings("unchecked") // Raft's messages are packed into the type that they came from.
    public <M> void send(NodeId to, Topic<M> topic, M payload) {
        List<RaftMessage> messages =
                RaftMessage.unpack(payload).stream()
                        .map(each -> tap.get().outgoing(self, to, each))
                        .toList();
        messages.forEach(each -> observer.raft(self, to, each, Timeline::sent));
        machine.network()
                .send(to, topic, messages.isEmpty() ? payload : (M) RaftMessage.pack(messages));
        if (tap.get().assumesApproval(self)) {
            for (RaftMessage message : messages) {
                RaftMessage approval = message.approval();
                if (approval != null) {
                    Check.present(receivers.get(topic.name()), "a store listens")
                            .receive(to, RaftMessage.pack(List.of(approval)));
                }
            }
        }
    }

    @Override
    @SuppressWarnings("unchecked") // As in send.
    public <M> void listen(Topic<M> topic, Receiver<M> receiver) {
        receivers.put(topic.name(), (Receiver<Object>) receiver);
        machine.network()
                .listen(
                        topic,
                        (from, payload) -> {
                            List<RaftMessage> messages = new ArrayList<>();
                            for (RaftMessage message : RaftMessage.unpack(payload)) {
                                observer.raft(from, self, message, Timeline::arrived);
                                messages.add(tap.get().incoming(self, message));
                            }
                            receiver.receive(
                                    from,
                                    messages.isEmpty() ? payload : (M) RaftMessage.pack(messages));
                        });
    }

    private <Q, R> CallResult<R> exchange(
            NodeId to, Service<Q, R> service, Q request, long timeoutNanos) {
        Observer.Call call = new Observer.Call(self, to, service.name(), request);
        observer.request(call, Timeline::sent);
        if (tap.get().sends(self, to, unwrap(request))) {
            CallResult<R> result = machine.network().call(to, service, request, timeoutNanos);
            if (!(result instanceof CallResult.Answered<R>(R reply))) {
                return result;
            }
            if (tap.get().passes(self, to, unwrap(request), reply)) {
                observer.reply(call, reply, Timeline::arrived);
                return result;
            }
        }
        machine.tasks().sleepNanos(timeoutNanos);
        return new CallResult.NoAnswer<>("no answer in time");
    }

    private Object rewrite(Object request) {
        return switch (request) {
            case RegionCall call -> tap.get().rewrite(self, call);
            case List<?> batch -> batch.stream().map(this::rewrite).toList();
            default -> request;
        };
    }

    private static Object unwrap(Object request) {
        return request instanceof RegionCall call ? call.request() : request;
    }
}
