package io.quorate.server.cli.discovery;

import io.quorate.common.env.Network;
import io.quorate.common.env.NodeId;
import io.quorate.server.net.GuestCall;
import io.quorate.server.net.PeerTls;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Calls nodes by their addresses, without being a node itself.
///
/// @param networkId stands for the cluster's name
public record Guest(long networkId, PeerTls tls) {
    /// Longer than the timeouts of one call.
    private static final Duration WAIT_MAX = Duration.ofSeconds(15);

    /// @param target the node that is expected there; null for any
    <Q, R> GuestCall.Result<R> ask(
            InetSocketAddress address,
            @Nullable NodeId target,
            Network.Service<Q, R> service,
            Q request) {
        return new GuestCall(networkId, address, target, tls).call(service, request);
    }

    <Q, R> Map<InetSocketAddress, GuestCall.Result<R>> askAll(
            List<InetSocketAddress> addresses, Network.Service<Q, R> service, Q request) {
        return askAll(addresses, service, request, WAIT_MAX);
    }

    /// Calls in parallel, and returns a result for each address, in their order.
    <Q, R> Map<InetSocketAddress, GuestCall.Result<R>> askAll(
            List<InetSocketAddress> addresses,
            Network.Service<Q, R> service,
            Q request,
            Duration timeout) {
        Map<InetSocketAddress, CompletableFuture<GuestCall.Result<R>>> calls =
                new LinkedHashMap<>();
        for (InetSocketAddress address : addresses) {
            CompletableFuture<GuestCall.Result<R>> call =
                    CompletableFuture.supplyAsync(
                            () -> ask(address, null, service, request), Thread::startVirtualThread);
            calls.put(
                    address,
                    call.completeOnTimeout(
                            new GuestCall.Unreachable<>("no answer in time"),
                            timeout.toNanos(),
                            TimeUnit.NANOSECONDS));
        }
        Map<InetSocketAddress, GuestCall.Result<R>> results = new LinkedHashMap<>();
        calls.forEach((address, call) -> results.put(address, call.join()));
        return results;
    }

    /// The replies among the results.
    static <R> Map<InetSocketAddress, R> replies(
            Map<InetSocketAddress, GuestCall.Result<R>> results) {
        Map<InetSocketAddress, R> replies = new LinkedHashMap<>();
        results.forEach((address, result) -> {
            if (result instanceof GuestCall.Answered<R>(R reply)) {
                replies.put(address, reply);
            }
        });
        return replies;
    }

    /// Describes each node that gave no reply.
    static <R> List<String> failures(Map<InetSocketAddress, GuestCall.Result<R>> results) {
        List<String> failures = new ArrayList<>();
        results.forEach((address, result) -> {
            String name = Addresses.text(address);
            switch (result) {
                case GuestCall.Answered<R> _ -> {}
                case GuestCall.NotReady<R> _ -> failures.add(name + " is starting");
                case GuestCall.Refused<R>(String why) -> failures.add(name + ": " + why);
                case GuestCall.Unreachable<R>(String why) -> failures.add(name + ": " + why);
            }
        });
        return failures;
    }

    /// Whether every node has refused the connection, so that the caller's own options must be wrong.
    static <R> boolean isRefusedByAll(Map<InetSocketAddress, GuestCall.Result<R>> results) {
        return results.values().stream().allMatch(GuestCall.Refused.class::isInstance);
    }
}
