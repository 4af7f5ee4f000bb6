using System.Text;
using FsCheck;
using FsCheck.Fluent;

namespace Wetware.Rpc.Tests.Streams;

/// <summary>
/// Runs a sequence of calls, cancellations and releases against a store, and writes down all that the caller can learn: each call's outcome,
/// what the store has done, and after which step. It knows nothing of how either side should behave.
/// </summary>
/// <param name="store">A store with no open uploads.</param>
/// <param name="streams">Whether chunks are sent as a stream. If not, each is a plain call, whose outcome comes from the server alone.</param>
internal sealed class UploadProgram(Store.Client store, bool streams)
{
    private readonly StringBuilder _seen = new();
    private readonly List<Call> _pending = [];
    private readonly List<Slot> _uploads = [];

    public enum Verb
    {
        Open,
        OpenPromise,
        Append,
        Finish,
        Proceed,
        Cancel,
        Release,
    }

    public static Gen<Step> Steps { get; } =
        from verb in Gen.Elements(
            Verb.Open,
            Verb.OpenPromise,
            Verb.Append,
            Verb.Append,
            Verb.Append,
            Verb.Append,
            Verb.Finish,
            Verb.Finish,
            Verb.Proceed,
            Verb.Cancel,
            Verb.Release
        )
        from which in Gen.Choose(0, 3)
        from act in Gen.Frequency((3, Gen.Constant(Act.Succeed)), (1, Gen.Elements(Enum.GetValues<Act>())))
        from waits in Gen.Elements(false, false, true)
        select new Step(verb, which, act, waits);

    public async Task<string> RunAsync(Step[] steps)
    {
        for (var n = 0u; n < steps.Length; n++)
        {
            await RunAsync(n, steps[n]);
        }

        for (var waits = steps.Count(static step => step.Waits); waits >= 0; waits--)
        {
            await RunAsync((uint)steps.Length, new(Verb.Proceed, 0, Act.Succeed, false));
        }

        Assert.Empty(_pending);
        _uploads.ForEach(static upload => upload.Client.Dispose());
        await SettleAsync("the end");
        return _seen.ToString();
    }

    private static T? Pick<T>(List<T> items, int which)
        where T : class => items.Count == 0 ? null : items[^(1 + (which % items.Count))];

    private async Task RunAsync(uint n, Step step)
    {
        // Calls follow each other without a pause, so many are pipelined. The other steps would race with the calls before them.
        if (step.Verb is Verb.Proceed or Verb.Cancel or Verb.Release)
        {
            await SettleAsync($"before {n}");
        }

        var upload = Pick(_uploads, step.Which);
        switch (step.Verb)
        {
            case Verb.Open or Verb.OpenPromise:
                var opened = store.Open(n, step.Act, step.Waits, isPromise: step.Verb == Verb.OpenPromise);
                _uploads.Add(new Slot(opened.Pipeline.Upload.AddRef()));
                _pending.Add(new Call(n, opened.Untyped, null));
                return;
            case Verb.Append when upload is { HasReported: false } && streams:
                Forget(upload.Client.AppendAsync(n, step.Act, step.Waits));
                return;
            case Verb.Append when upload is { HasReported: false }:
                _pending.Add(new Call(n, PlainChunk.Send(upload.Client, n, step.Act, step.Waits), null));
                return;
            case Verb.Finish when upload is { HasReported: false }:
                _pending.Add(new Call(n, upload.Client.Finish(n, step.Act, step.Waits).Untyped, upload));
                break;
            case Verb.Proceed:
                await store.Proceed().WhenDoneAsync();
                break;
            case Verb.Cancel when Pick(_pending, step.Which) is { } call:
                _pending.Remove(call);
                call.Answer.Dispose();
                break;
            case Verb.Release when upload is not null:
                _uploads.Remove(upload);
                upload.Client.Dispose();
                break;
            default:
                return;
        }

        await SettleAsync($"after {n}");

        static void Forget(ValueTask _) { }
    }

    /// <summary>Makes round trips until two in a row bring no news, and writes the news down.</summary>
    private async Task SettleAsync(string when)
    {
        var done = new List<string>();
        var outcomes = new SortedDictionary<uint, string>();
        for (var quiet = 0; quiet < 2; )
        {
            var news = done.Count + outcomes.Count;
            var log = await store.Log().ThenAsync(static results => results.Lines.ToString());
            done.AddRange(log.Split('\n', StringSplitOptions.RemoveEmptyEntries));
            foreach (var call in _pending.FindAll(static call => call.Answer.IsCompleted))
            {
                _pending.Remove(call);
                outcomes.Add(call.N, OutcomeOf(call));
                call.Answer.Dispose();
            }

            quiet = news == done.Count + outcomes.Count ? quiet + 1 : 0;
        }

        // Only the events of one upload have an order.
        var lines = done.OrderBy(static line => line.Split(':')[0], StringComparer.Ordinal)
            .Concat(outcomes.Select(static call => $"call {call.Key}: {call.Value}"));
        _seen.AppendJoin("", lines.Select(line => $"{when}, {line}\n"));
    }

    private static string OutcomeOf(Call call)
    {
        try
        {
            var results = call.Answer.Results;
            return call.Finishes is null ? "returned" : $"{results.Get<Upload.FinishResults.Reader>().Chunks} chunks";
        }
        catch (RpcException error)
        {
            call.Finishes?.HasReported |= error.Message.Contains("append", StringComparison.Ordinal);
            return $"{error.Type}, {error.Message}";
        }
    }

    public sealed record Step(Verb Verb, int Which, Act Act, bool Waits);

    private sealed record Call(uint N, Answer Answer, Slot? Finishes);

    private sealed class Slot(Upload.Client client)
    {
        public Upload.Client Client => client;

        /// <summary>
        /// Whether a plain call has reported a failed chunk. The program makes no further call to such an upload, because the two servers
        /// differ from there on.
        /// </summary>
        public bool HasReported { get; set; }
    }
}
