using System.Diagnostics;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using Wetware.Linearizability.Hooks;
using Wetware.Linearizability.Races;
using Wetware.Linearizability.Reports;
using Wetware.Linearizability.Scheduling;
using Wetware.Linearizability.Values;
using Wetware.Linearizability.Weaving;

namespace Wetware.Linearizability.Exploring;

/// <summary>
/// Turns the steps of a run into text, with a row for each source line. A call that overlapped no other call and ran without a thread
/// switch gets a single row.
/// </summary>
internal sealed class TraceWriter<TInput, TOutput>(Sandbox sandbox, Step[] steps, Operation<TInput, TOutput>[] history)
{
    /// <summary>The most memory accesses that one row lists.</summary>
    private const int ActionsMax = 6;

    private readonly Dictionary<object, int> _objects = [with(ReferenceEqualityComparer.Instance)];
    private readonly Dictionary<string, string[]> _sources = [];

    /// <summary>Whether the only call is that of a scenario, which has neither a name nor a result.</summary>
    public bool IsScenario { get; init; }

    public Interleaving Write()
    {
        var rows = new List<Interleaving.Row>();
        var thrown = new HashSet<object>(ReferenceEqualityComparer.Instance);
        var preempted = steps
            .Where(static step => step.Kind == StepKind.Preemption)
            .Select(step => sandbox.Find(step.Site)?.Method)
            .ToHashSet(StringComparer.Ordinal);
        var shown = steps
            .SkipWhile(static step => step.Kind != StepKind.Invoke)
            .Where(step =>
                step.Kind switch
                {
                    StepKind.Access => step.Site != default && sandbox.Find(step.Site)?.IsGenerated != true,
                    StepKind.Preemption => step.Site != default,
                    StepKind.Throw => thrown.Add(step.Reference!) && OriginOf((Exception)step.Reference!) is not null,
                    StepKind.Start => LibraryMethodOf((Delegate)step.Reference!) is not null,
                    _ => true,
                }
            )
            .ToArray();
        for (int at = 0, end; at < shown.Length; at = end)
        {
            var (step, site) = (shown[at], sandbox.Find(shown[at].Site));
            end = at + 1;
            if (
                step.Kind == StepKind.Invoke
                && history[(int)step.Number!] is var call
                && IsAlone(call)
                && Array.FindIndex(shown, end, next => next.Kind is not (StepKind.Access or StepKind.Throw) || next.Thread != step.Thread)
                    is >= 0
                        and var last
                && shown[last].Kind == StepKind.Return
            )
            {
                rows.Add(new(NameOf(step), "", IsScenario ? "runs the scenario" : call.ToString(), "") { Call = ValueText.Of(call.Input) });
                end = last + 1;
            }
            else if (step.Kind == StepKind.Access)
            {
                while (
                    end < shown.Length
                    && shown[end] is { Kind: StepKind.Access } next
                    && next.Thread == step.Thread
                    && (IsFolded(next.Site) || sandbox.Find(next.Site)?.Place == site!.Place)
                )
                {
                    end++;
                }

                var own = shown[at..end].Where(one => !IsFolded(one.Site)).ToArray();
                var actions =
                    own.Length == 0
                        ? "continues"
                        : string.Join(", ", own.Take(ActionsMax).Select(ActionOf)) + (own.Length > ActionsMax ? ", ..." : "");
                rows.Add(new(NameOf(step), site!.Place, actions, SourceOf(site)));
            }
            else
            {
                rows.Add(RowOf(step, site));
            }
        }

        return new(rows, IsComplete: steps.Length < Limits.TraceStepsMax);

        // A method of a package is shown only if a thread was preempted in it, because then the race may be there.
        bool IsFolded(SiteId site) => site.IsInLibrary || (!sandbox.IsUsers(site) && !preempted.Contains(sandbox.Find(site)?.Method));
    }

    /// <summary>Names the last call that can start real I/O, or else the last step, and the user's line that has led to it.</summary>
    public string DescribeEscape(SiteId last)
    {
        var at = Array.FindLastIndex(steps, step =>
            sandbox.Find(step.Site)?.Action.Split('.')[0]
                is "Socket"
                    or "TcpClient"
                    or "TcpListener"
                    or "UdpClient"
                    or "HttpClient"
                    or "Process"
                    or "File"
                    or "FileStream"
                    or "FileSystemWatcher"
        );
        var site = sandbox.Find(at < 0 ? last : steps[at].Site);
        var own = sandbox.Find(steps.Take(at < 0 ? steps.Length : at + 1).LastOrDefault(step => sandbox.IsUsers(step.Site)).Site);
        var origin = own is null || own.Place == site?.Place ? "" : $", after {own.Place}";
        return site is null ? "" : $" (last seen: {site.Action} at {site.Place}{origin})";
    }

    /// <summary>The message of an exception, and where the user's code has thrown it.</summary>
    public string Describe(Exception thrown) =>
        OriginOf(thrown is AggregateException { InnerException: { } inner } ? inner : thrown) is { } site
            ? $"{thrown.Message}\n  thrown at {site.Method}{(site.File is null ? "" : $", {site.Place}")}"
            : thrown.Message;

    public string Describe(DataRaceException race) =>
        race.Message
        + string.Concat(
            race.Accesses.Select(user => $"\n  {user.Thread.Name}: {sandbox.Find(user.Site)!.Action} at {sandbox.Find(user.Site)!.Place}")
        )
        + (race.Accesses[0].Gap == GapKinds.None ? "\n" : "\nunless it is documented as thread-safe, ")
        + "hold one lock at each use, also at reads, or use a thread-safe type";

    public string Describe(Hang hang)
    {
        var text = new StringBuilder(hang.Headline);
        foreach (var (thread, state) in hang.Threads)
        {
            var frames = (thread.Stack?.GetFrames() ?? [])
                .Where(frame =>
                    frame.GetMethod() is { } method
                    && sandbox.Contains(method.Module.Assembly)
                    && !method.IsDefined(typeof(AsyncStateMachineAttribute), inherit: false)
                )
                .Select(SiteOf);

            // A suspended async method is on no stack, so find its await among the thread's latest steps in the trace.
            var awaits = steps
                .Reverse()
                .Where(step => step.Origin == thread)
                .TakeWhile(static step => step.Kind != StepKind.Invoke)
                .Where(step => step.Kind == StepKind.Access && thread.Resource is Task)
                .Select(step => sandbox.Find(step.Site))
                .OfType<Site>()
                .Where(static site => site.IsAwait)
                .DistinctBy(static site => site.Method)
                .Reverse();
            var call = Array.FindLast(steps, step => step.Thread == thread && step.Kind is StepKind.Invoke or StepKind.Return)
                is { Kind: StepKind.Invoke, Number: { } at }
                ? $" in {(IsScenario ? "the scenario" : $"'{ValueText.Of(history[at].Input)}'")}"
                : "";
            var stack = string.Concat(
                awaits
                    .Concat(frames)
                    .Select(static site =>
                        $"\n    {(site.IsAwait ? "await in" : "at")} {site.Method}{(site.File is null ? "" : $", {site.Place}")}"
                    )
            );
            if (call.Length + stack.Length > 0)
            {
                text.Append(CultureInfo.InvariantCulture, $"\n  {thread.Name}{call} {state}{stack}");
            }
        }

        return text.ToString();
    }

    private static Site SiteOf(StackFrame frame) =>
        new(
            "",
            Site.MethodName(frame.GetMethod()!.DeclaringType?.ToString() ?? "", frame.GetMethod()!.Name),
            frame.GetFileName(),
            frame.GetFileLineNumber()
        );

    private static string NameOf(Step step) =>
        step.Thread.IsPooled && step.Origin is { } origin ? $"{step.Thread.Name} of {origin.Name}" : step.Thread.Name;

    /// <summary>The innermost line of the user's code that an exception has passed; null for none.</summary>
    public Site? OriginOf(Exception thrown) =>
        new StackTrace(thrown, fNeedFileInfo: true)
            .GetFrames()
            .Where(frame => frame.GetMethod() is { } method && sandbox.IsUsers(method.Module.Assembly))
            .Select(SiteOf)
            .FirstOrDefault();

    /// <summary>The name of a library's public method that was passed as a method group; null for any other delegate.</summary>
    private string? LibraryMethodOf(Delegate action) =>
        action.Method is { IsPublic: true, DeclaringType: { } type } method
        && !sandbox.IsUsers(type.Assembly)
        && (type.IsPublic || method.IsDefined(typeof(ReplacesAttribute), inherit: false))
            ? $"{TypeNames.Of(type.IsPublic ? type : action.Target?.GetType() ?? type)}.{method.Name}"
            : null;

    private bool IsAlone(Operation<TInput, TOutput> call) =>
        history.Count(other => other.Invoked <= call.Returned && call.Invoked <= other.Returned) == 1;

    private Interleaving.Row RowOf(Step step, Site? site) =>
        step.Kind switch
        {
            StepKind.Invoke when IsScenario => new(NameOf(step), "", "starts the scenario", ""),
            StepKind.Return when IsScenario => new(NameOf(step), "", "ends the scenario", ""),
            StepKind.Invoke => new(NameOf(step), "", $"calls {ValueText.Of(history[step.Number!.Value].Input)}", ""),
            StepKind.Return => new(NameOf(step), "", $"returns: {history[step.Number!.Value]}", ""),
            StepKind.Time => new(NameOf(step), "", $"{ValueText.Of(TimeSpan.FromTicks(step.Number!.Value).TotalMilliseconds)} ms pass", ""),
            StepKind.Start => new(NameOf(step), "", $"runs {LibraryMethodOf((Delegate)step.Reference!)}", ""),
            StepKind.Throw when OriginOf((Exception)step.Reference!) is { } origin => new(
                NameOf(step),
                origin.Place,
                $"throws {step.Reference!.GetType().Name}",
                SourceOf(origin)
            ),
            StepKind.Wait => new(NameOf(step), site?.Place ?? "", "waits", ""),
            _ => new(NameOf(step), site!.Place, $"is preempted before: {site.Action}", SourceOf(site)),
        };

    private string ActionOf(Step step)
    {
        var site = sandbox.Find(step.Site)!;
        return step switch
        {
            { Number: { } number } => $"{site.Action} = {ValueText.Of(site.IsFlag ? number != 0 : number)}",
            { HasReference: false } => site.Action,
            { Reference: null or string or int or long or bool } => $"{site.Action} = {ValueText.Of(step.Reference)}",
            { Reference: var one } =>
                $"{site.Action} = {Site.Plain(TypeNames.Of(one.GetType()))}#{(_objects.TryAdd(one, _objects.Count + 1) ? _objects.Count : _objects[one])}",
        };
    }

    private string SourceOf(Site site)
    {
        try
        {
            var lines = site.File is null
                ? []
                : _sources.GetValueOrDefault(site.File)
                    ?? (_sources[site.File] = File.Exists(site.File) ? File.ReadAllLines(site.File) : []);
            return ValueText.Printable(lines.ElementAtOrDefault(site.Line - 1)?.Trim() ?? "");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }
}
