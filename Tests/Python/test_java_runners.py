"""`orrery test` with Maven, Gradle and JUnit's console, on Debian's jars and without a network."""
import glob
import os
import subprocess
from pathlib import Path

import pytest

from runner_suites import needs, run_suite

JARS = "/usr/share/java"
PLUGINS = "/usr/share/maven-repo/org/apache/maven/plugins"
JUNIT = [f"{JARS}/junit4.jar", f"{JARS}/hamcrest.jar"]
SOURCES = {f"src/test/java/{name}Test.java": f"import org.junit.*;\npublic class {name}Test {{ {body} }}\n"
           for name, body in {
               "Passing": "@Test public void adds() {}",
               "Failing": "@Test public void breaks() { Assert.assertEquals(1, 2); }",
               "Crashing": "@Test public void crashes() { Runtime.getRuntime().halt(3); }",
               "Skipping": '@Ignore("no database") @Test public void skips() {}',
               "Racing": "static int tries; @Test public void races() { Assert.assertTrue(tries++ > 0); }",
           }.items()}
MIXED = {"adds": "passed", "breaks": "failed", "skips": "skipped"}
pytestmark = [pytest.mark.timeout(900),
              pytest.mark.skipif(not os.path.exists(JUNIT[0]), reason="not installed: junit4")]


def maven_files(lab):
    plugins = "".join(
        f"<plugin><artifactId>{name}</artifactId><version>{max(os.listdir(f'{PLUGINS}/{name}'))}</version></plugin>"
        for name in ("maven-resources-plugin", "maven-compiler-plugin", "maven-surefire-plugin"))
    return {
        **SOURCES,
        "pom.xml": f"""<project><modelVersion>4.0.0</modelVersion><groupId>g</groupId><artifactId>a</artifactId>
            <version>1</version><properties><maven.compiler.release>11</maven.compiler.release></properties>
            <build><plugins>{plugins}</plugins></build><dependencies><dependency><groupId>junit</groupId>
            <artifactId>junit</artifactId><version>4.x</version></dependency></dependencies></project>""",
        "settings.xml": f"""<settings><localRepository>{lab.folder}/repository</localRepository><mirrors><mirror>
            <id>debian</id><mirrorOf>*</mirrorOf><url>file:///usr/share/maven-repo</url></mirror>
            </mirrors></settings>"""}


@needs("mvn", "javac")
@pytest.mark.skipif(len(glob.glob(f"{PLUGINS}/maven-[rcs]*[sre]-plugin")) < 3, reason="not installed: Maven's plugins")
@pytest.mark.parametrize("options, code, outcomes", [
    pytest.param("-q -Dtest=PassingTest", 0, {"adds": "passed"}, id="passing"),
    pytest.param("-Dtest='!CrashingTest' -Dsurefire.rerunFailingTestsCount=1", 1,
                 {**MIXED, "races": "passed_on_retry"}, id="failing"),
    pytest.param("-Dtest=CrashingTest", 1, {"CrashingTest": "unfinished"}, id="crashing"),
    pytest.param("-Dtest=SkippingTest", 2, {"skips": "skipped"}, id="skipping"),
    pytest.param("-DskipTests", 2, {}, id="empty")])
def test_maven(lab, options, code, outcomes):
    answer = run_suite(lab, maven_files(lab), f"mvn -s settings.xml test {options}")
    assert (answer.code, answer.outcomes, answer.unnamed) == (code, outcomes, {})


@needs("gradle", "javac")
@pytest.mark.parametrize("classes, code, outcomes", [
    pytest.param("Passing", 0, {"adds": "passed"}, id="passing"),
    pytest.param("Passing Failing Skipping", 1, MIXED, id="failing"),
    pytest.param("Crashing", 1, {":test": "unfinished"}, id="crashing"),
    pytest.param("Skipping", 2, {"skips": "skipped"}, id="skipping"),
    pytest.param("", 2, {}, id="empty")])
def test_gradle(lab, classes, code, outcomes):
    files = {name: text for name, text in SOURCES.items() if Path(name).stem[:-len("Test")] in classes.split()}
    files["settings.gradle"] = ""
    files["build.gradle"] = f"apply plugin: 'java'\ndependencies {{ testImplementation files({JUNIT}) }}\n"
    answer = run_suite(lab, files, "gradle --offline clean test", GRADLE_USER_HOME=f"{lab.folder}/home")
    # Gradle closes the test that it saw last before a crash as skipped, if it saw any.
    assert {name: outcome for name, outcome in answer.outcomes.items() if name != "crashes"} == outcomes
    assert (answer.code, answer.unnamed) == (code, {})


def test_a_task_of_gradle_that_is_up_to_date_is_no_pass(lab):
    assert run_suite(lab, {"log": "> Task :test UP-TO-DATE\nBUILD SUCCESSFUL in 1s\n"}, "cat log").code == 2


@needs("java", "javac")
@pytest.mark.skipif(not os.path.exists(f"{JARS}/junit-platform-console.jar"), reason="not installed: junit5")
@pytest.mark.parametrize("selection, code, outcomes", [
    pytest.param("-c PassingTest", 0, {"adds": "passed"}, id="passing"),
    pytest.param("-c PassingTest -c FailingTest -c SkippingTest", 1, MIXED, id="failing"),
    pytest.param("-c CrashingTest", 1, {}, id="crashing"),
    pytest.param("-c SkippingTest", 2, {"skips": "skipped"}, id="skipping"),
    pytest.param("-p nothing", 2, {}, id="empty")])
def test_junit_console(lab, selection, code, outcomes):
    for name, text in SOURCES.items():
        lab.write(name, text)
    subprocess.run(["javac", "-cp", ":".join(JUNIT), "-d", "classes", *SOURCES], cwd=lab.folder, check=True)
    names = [f"junit-platform-{part}" for part in ("commons", "console", "engine", "launcher", "reporting")]
    names += ["junit-vintage-engine", "picocli", "opentest4j", "opentest4j-reporting-events",
              "opentest4j-reporting-schema"]
    path = ":".join(["classes", *JUNIT, *(f"{JARS}/{name}.jar" for name in names)])
    answer = run_suite(lab, {}, f"java -cp {path} org.junit.platform.console.ConsoleLauncher {selection}")
    assert (answer.code, answer.outcomes, answer.unnamed) == (code, outcomes, {})
