namespace Wetware.Membership.Boot;

/// <summary>
/// Schedules a survey, which is a search for peers by multicast, so that only a few peers answer in a large network, yet a lone peer is
/// found too. Each question has a distance, which limits the peers that answer. The distance grows by four at each step, so each question
/// reaches sixteen times as many peers, until it reaches all. Then the survey repeats at growing intervals, because datagrams can be lost
/// and peers can start later. The first answer ends it. Without I/O: the caller passes the time.
/// </summary>
internal sealed class GradualSurvey
{
    private const int Step = 4;

    private readonly ulong _stepMs;
    private readonly ulong _waitMsMax;
    private ulong _wait;
    private ulong _nextAt;
    private int _distance;

    /// <summary>Creates a survey that starts at once.</summary>
    /// <param name="now">The present, in milliseconds.</param>
    /// <param name="stepMs">How long to wait for answers before the next step, in milliseconds.</param>
    /// <param name="waitMsMax">The longest interval between two questions to all peers, in milliseconds.</param>
    /// <param name="from">The distance of the first question. <see cref="SurveyRule.AllPeers"/> asks all peers at once.</param>
    public GradualSurvey(ulong now, ulong stepMs = 1_000, ulong waitMsMax = 15_000, byte from = 0)
    {
        _distance = from;
        _stepMs = stepMs;
        _wait = stepMs;
        _waitMsMax = waitMsMax;
        _nextAt = now;
    }

    /// <summary>Whether a peer was found.</summary>
    public bool IsDone { get; private set; }

    /// <summary>Ends the survey, because a peer was found.</summary>
    public void Found() => IsDone = true;

    /// <summary>Returns the distance of the next question if it is due.</summary>
    public bool TryAsk(ulong now, out byte distance)
    {
        distance = (byte)_distance;
        if (IsDone || now < _nextAt)
        {
            return false;
        }

        _nextAt = now + _wait;
        if (_distance < SurveyRule.AllPeers)
        {
            _distance += Step;
            _wait = _stepMs;
        }
        else
        {
            _wait = Math.Min(_wait * 2, _waitMsMax);
        }

        return true;
    }
}
