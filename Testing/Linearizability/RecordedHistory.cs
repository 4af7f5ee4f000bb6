using System.Collections.ObjectModel;
using Wetware.Linearizability.Reports;

namespace Wetware.Linearizability;

/// <summary>A history that also has the real times and the marks for its report.</summary>
internal sealed class RecordedHistory<TInput, TOutput>(Operation<TInput, TOutput>[] operations, Recording recording)
    : ReadOnlyCollection<Operation<TInput, TOutput>>(operations)
{
    public Recording Recording => recording;
}
