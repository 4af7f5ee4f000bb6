using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Barriers;

/// <summary>What the <see cref="BarrierDetector"/> must know of an instruction.</summary>
internal interface IAccessSite
{
    /// <summary>What it does, such as <c>read _count</c>.</summary>
    string Action { get; }

    string Method { get; }

    string Place { get; }

    Ordering Ordering { get; }

    /// <summary>Whether its value is a number of one or two bytes, and so neither a flag nor a struct of flags.</summary>
    bool IsSmallNumber { get; }

    /// <summary>The field that it reads or writes, with the class of the method; null for any other instruction.</summary>
    string? Field { get; }
}
