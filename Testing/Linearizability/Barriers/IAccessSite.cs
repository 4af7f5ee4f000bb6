using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Barriers;

/// <summary>What the <see cref="BarrierDetector"/> must know of an instruction.</summary>
internal interface IAccessSite
{
    /// <summary>What it does, such as <c>read _count</c>.</summary>
    string Action { get; }

    string Place { get; }

    Ordering Ordering { get; }

    /// <summary>The field that it reads or writes, with the class of the method; null for any other instruction.</summary>
    string? Field { get; }
}
