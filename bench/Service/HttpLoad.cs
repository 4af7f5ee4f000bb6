using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Wetware.Measuring.Loops;

namespace Wetware.Bench.Service;

/// <summary>
/// Posts orders to one copy, on a thread. It shares the processors with the servers, so it uses bare sockets:
/// HttpClient would cost as much as the endpoint. Each order names the time of its request.
/// </summary>
internal static class HttpLoad
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(60);

    /// <summary>Sends at least one request on each connection, and waits for all responses. Returns their number.</summary>
    /// <exception cref="InvalidDataException">A request was not accepted.</exception>
    public static Task<long> RunAsync(IPEndPoint copy, int connections, TimeSpan time, CancellationToken stop) =>
        OnThreadAsync(() => Run(copy, connections, open => Loop(open, time, stop)), stop);

    /// <summary>
    /// Sends requests at a fixed rate, and returns their number. A request that finds all connections busy waits, and its latency counts
    /// from the time at which it was due.
    /// </summary>
    /// <exception cref="InvalidDataException">A request was not accepted.</exception>
    public static Task<long> OfferAsync(IPEndPoint copy, int connections, Offer offer, CancellationToken stop) =>
        OnThreadAsync(() => Run(copy, connections, open => Pace(open, offer, stop)), stop);

    private static Task<long> OnThreadAsync(Func<long> run, CancellationToken stop) =>
        Task.Factory.StartNew(run, stop, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private static long Run(IPEndPoint copy, int connections, Func<List<Socket>, long> loop)
    {
        List<Socket> open = [];
        try
        {
            for (var i = 0; i < connections; i++)
            {
                open.Add(
                    new(copy.AddressFamily, SocketType.Stream, ProtocolType.Tcp)
                    {
                        NoDelay = true,
                        ReceiveTimeout = (int)s_patience.TotalMilliseconds,
                    }
                );
                open[i].Connect(copy);
            }

            return loop([.. open]);
        }
        finally
        {
            open.ForEach(static socket => socket.Dispose());
        }
    }

    private static long Loop(List<Socket> waiting, TimeSpan time, CancellationToken stop)
    {
        var started = Stopwatch.GetTimestamp();
        var buffer = new byte[1_024];
        var accepted = 0L;
        List<Socket> ready = [];
        waiting.ForEach(static socket => Send(socket, Stopwatch.GetTimestamp()));
        while (waiting.Count > 0)
        {
            stop.ThrowIfCancellationRequested();
            ready.Clear();
            ready.AddRange(waiting);
            Socket.Select(ready, null, null, s_patience);
            accepted += ready.Count > 0 ? ready.Count : throw new TimeoutException("the service does not answer");
            foreach (var socket in ready)
            {
                Receive(socket, buffer);
                if (Stopwatch.GetElapsedTime(started) < time)
                {
                    Send(socket, Stopwatch.GetTimestamp());
                }
                else
                {
                    waiting.Remove(socket);
                }
            }
        }

        return accepted;
    }

    private static long Pace(List<Socket> open, Offer offer, CancellationToken stop)
    {
        var interval = Stopwatch.Frequency / offer.Rate;
        var first = Stopwatch.GetTimestamp() + (offer.Phase * interval);
        var count = (long)Math.Ceiling(offer.Rate * offer.Time.TotalSeconds);
        var (free, buffer) = (new Stack<Socket>(open), new byte[1_024]);
        Dictionary<Socket, long> waiting = [];
        List<Socket> ready = [];
        for (var sent = 0L; sent < count || waiting.Count > 0; )
        {
            stop.ThrowIfCancellationRequested();
            var due = (long)(first + (sent * interval));
            var pause = sent < count && free.Count > 0 ? -Stopwatch.GetElapsedTime(due) : s_patience;
            if (pause <= TimeSpan.Zero)
            {
                waiting.Add(free.Peek(), due);
                Send(free.Pop(), due);
                sent++;
                continue;
            }

            // Socket.Select rounds its timeout down to milliseconds, and would spin for the rest.
            ready.Clear();
            ready.AddRange(waiting.Keys);
            if (ready.Count > 0)
            {
                Socket.Select(ready, null, null, pause);
            }

            if (ready.Count == 0 && pause == s_patience)
            {
                throw new TimeoutException("the service does not answer");
            }

            if (ready.Count == 0 && -Stopwatch.GetElapsedTime(due) is { Ticks: > 0 } rest)
            {
                OpenLoop.Sleep(rest);
            }

            foreach (var socket in ready)
            {
                Receive(socket, buffer);
                waiting.Remove(socket, out var since);
                offer.Latencies.Add(Stopwatch.GetTimestamp() - since);
                free.Push(socket);
            }
        }

        return count;
    }

    private static void Send(Socket socket, long timestamp) =>
        socket.Send(Encoding.ASCII.GetBytes($"POST /orders/{timestamp} HTTP/1.1\r\nHost: bench\r\nContent-Length: 0\r\n\r\n"));

    /// <summary>Reads a response, which has no body.</summary>
    private static void Receive(Socket socket, Span<byte> buffer)
    {
        var length = 0;
        while (buffer[..length].IndexOf("\r\n\r\n"u8) < 0)
        {
            var read = socket.Receive(buffer[length..]);
            length += read > 0 ? read : throw new InvalidDataException("the service has closed a connection");
        }

        if (!buffer.StartsWith("HTTP/1.1 202"u8))
        {
            throw new InvalidDataException($"the service has answered {Encoding.ASCII.GetString(buffer[..buffer.IndexOf((byte)'\r')])}");
        }
    }

    /// <summary>The open loop of one copy.</summary>
    /// <param name="Rate">Its requests in a second.</param>
    /// <param name="Time">Its length.</param>
    /// <param name="Phase">The share of an interval by which it starts late, so that the copies do not get their requests together.</param>
    /// <param name="Latencies">Receives the time from when each request was due to its response.</param>
    internal sealed record Offer(double Rate, TimeSpan Time, double Phase, LatencyHistogram Latencies);
}
