/// `meridian learner`: the process around [meridian.learner.Learner].
package meridian.cli.learner;
