using System.Diagnostics;
using Wetware.Testing.Deterministic.Os;

namespace Wetware.Testing.Deterministic.Scenarios;

/// <summary>
/// Records the unhandled exceptions that a web application turns into status 500, because the scenario would otherwise never see them.
/// </summary>
internal sealed class FailedRequests(RuntimeState runtime, string host) : IObserver<KeyValuePair<string, object?>>
{
    private const string EventName = "Microsoft.AspNetCore.Hosting.UnhandledException";

    /// <summary>Describes the failed requests of a run. An exception handler of the application leaves only the status.</summary>
    public static IEnumerable<string> Describe(RuntimeState runtime) =>
        runtime
            .Http.Responses.Where(one => one.Status == 500 && !runtime.FailedRequests.Any(failed => failed.Host == one.Host))
            .Select(static one => $"a request to {one.Host} got status 500")
            .Concat(runtime.FailedRequests.Select(static one => $"a request to {one.Host} threw {one.Type}"))
            .Order(StringComparer.Ordinal);

    /// <summary>Subscribes to the exceptions of a web application. The subscription ends when the listener is disposed.</summary>
    public void Watch(DiagnosticListener? listener) => listener?.Subscribe(this, static name => name == EventName);

    public void OnNext(KeyValuePair<string, object?> value)
    {
        if (value.Key == EventName && value.Value?.GetType().GetProperty("exception")?.GetValue(value.Value) is Exception failure)
        {
            runtime.FailedRequests.Add((host, failure.GetType().Name));
        }
    }

    public void OnError(Exception error) { }

    public void OnCompleted() { }
}
