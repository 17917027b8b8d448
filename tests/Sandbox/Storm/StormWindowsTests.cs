using GitOpsOperator.Sandbox.Storm;

namespace GitOpsOperator.Sandbox.Tests.Storm;

public sealed class StormWindowsTests
{
    private static readonly DateTimeOffset Start = new(2026, 12, 31, 23, 58, 7, TimeSpan.Zero);

    /// <param name="expected">One character for each minute of the storm: <c>o</c> if the window is open, or <c>-</c> if not.</param>
    [Theory]
    [InlineData("--")]
    [InlineData("---ooooo")]
    [InlineData("---ooooo--")]
    [InlineData("---ooooo---ooooo---ooooo---ooo")]
    public void Window_alternates_during_the_storm_and_stays_open_afterward(string expected)
    {
        var windows = new StormWindows(Start, TimeSpan.FromMinutes(expected.Length));

        var minutes = Enumerable.Range(0, expected.Length + 20).Select(minute => windows.IsOpen(Start.AddMinutes(minute)) ? 'o' : '-');

        Assert.Equal(expected + new string('o', 20), string.Concat(minutes));
    }

    [Fact]
    public void Configuration_lists_each_opening_as_a_cron_schedule() =>
        Assert.Equal(
            """[{cron: "1 0 1 1 *", duration: 5m, clusters: [etcd/orders]}, """
                + """{cron: "8 0 1 1 *", duration: 30m, clusters: [etcd/orders]}]""",
            new StormWindows(Start, TimeSpan.FromMinutes(10)).Yaml
        );

    [Theory]
    [InlineData(10, 1, 1, true)]
    [InlineData(10, 0, 1, false)]
    [InlineData(10, 1, 0, false)]
    [InlineData(9, 0, 0, true)]
    public void Long_storm_must_wait_for_both_the_window_and_the_wave(int minutes, int windowWaits, int waveWaits, bool holds) =>
        Assert.Equal(holds, new RolloutVerdict(TimeSpan.FromMinutes(minutes), windowWaits, waveWaits, []).Holds);
}
