namespace Wetware.Fuzz.EndToEnd;

/// <summary>What a <see cref="Call"/> does.</summary>
internal enum CallKind
{
    Get,
    Put,
    Swap,
    Publish,
    Add,
    Count,
    Lock,
}
