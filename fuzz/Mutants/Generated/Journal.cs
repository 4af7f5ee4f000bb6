namespace Wetware.Fuzz.Mutants.Generated;

/// <summary>
/// What is known about each mutant and trial. Each result is appended to a file at once, so that a run can be resumed. Safe for concurrent
/// use.
/// </summary>
internal sealed class Journal
{
    private readonly string _path;
    private readonly Lock _lock = new();
    private readonly Dictionary<(string Id, string Fact), string> _facts = [];

    public Journal(string path, bool resumes)
    {
        _path = path;
        foreach (var line in resumes && File.Exists(path) ? File.ReadAllLines(path) : [])
        {
            if (line.Split('\t') is [var id, var fact, var value])
            {
                _facts[(id, fact)] = value;
            }
        }

        File.WriteAllLines(path, _facts.Select(static known => $"{known.Key.Id}\t{known.Key.Fact}\t{known.Value}"));
    }

    /// <summary>The value of a fact; null if it is unknown.</summary>
    public string? Find(string id, string fact)
    {
        lock (_lock)
        {
            return _facts.GetValueOrDefault((id, fact));
        }
    }

    /// <summary>Records a fact, and returns its value.</summary>
    public string Add(string id, string fact, string value)
    {
        lock (_lock)
        {
            var text = _facts[(id, fact)] = value.Replace('\t', ' ');
            File.AppendAllLines(_path, [$"{id}\t{fact}\t{text}"]);
            return text;
        }
    }
}
