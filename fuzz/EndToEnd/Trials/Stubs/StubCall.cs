namespace Wetware.Fuzz.EndToEnd.Trials.Stubs;

/// <summary>What a <see cref="StubNode"/> is asked.</summary>
internal enum StubCall
{
    Dial,
    Login,
    Directions,
    Join,
    Reach,
    Status,
    Relay,
    Steer,
    Places,
    MarkLevel,
}
